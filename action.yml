# The manual is docs/ci.md. The logic is in cli/src/action, and scripts/action builds it.
name: Netsplit
description: Finds the bugs of distributed Elixir in a pull request, and on request races and drills the application.
branding:
  icon: scissors
  color: purple

inputs:
  working-directory:
    description: The folder of the Mix project, from the workspace
    default: .
  check:
    description: Whether to run `netsplit check`
    default: "true"
  race:
    description: Whether to run `netsplit race`, which runs your code
    default: "false"
  drill:
    description: Whether to run `netsplit drill`, which runs your code
    default: "false"
  check-args:
    description: Arguments of `netsplit check`
  race-args:
    description: Arguments of `netsplit race`
  drill-args:
    description: Arguments of `netsplit drill`, such as `--from-tests`
  shard:
    description: The part of the races and drills to run, such as `2/4`
  changed-since:
    description: A branch, tag or commit to compare with, or `auto` or `none`
    default: auto
  cache:
    description: Whether to use GitHub's cache
    default: "true"
  token:
    description: Fetches missing history, if the checkout kept no credentials
    default: ${{ github.token }}

outputs:
  status:
    description: The highest exit status of the commands
    value: ${{ steps.run.outputs.status || '2' }}
  sarif:
    description: The path of a SARIF file, with one run for each command
    value: ${{ steps.run.outputs.sarif }}
  picture:
    description: The path of the drill's picture, an HTML file
    value: ${{ steps.run.outputs.picture }}
  reports:
    description: The path of a folder with the SARIF file, the picture, each command's report and the drill's history
    value: ${{ steps.run.outputs.reports }}

runs:
  using: composite
  steps:
    - name: Find or download Node.js
      id: node
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/scripts/action/find-node.sh"

    - name: Identify the build
      id: build
      shell: bash
      env:
        NETSPLIT_NODEJS: ${{ steps.node.outputs.path }}
      run: exec "$NETSPLIT_NODEJS" "$GITHUB_ACTION_PATH/scripts/action/bootstrap.mjs" identify

    - name: Restore the build
      if: inputs.cache == 'true' && steps.build.outputs.exists != 'true'
      uses: actions/cache/restore@v5
      with:
        path: ${{ steps.build.outputs.path }}
        key: ${{ steps.build.outputs.key }}

    - name: Build Netsplit
      id: compile
      shell: bash
      env:
        NETSPLIT_NODEJS: ${{ steps.build.outputs.node }}
        NETSPLIT_BUILD: ${{ steps.build.outputs.path }}
      run: exec "$NETSPLIT_NODEJS" "$GITHUB_ACTION_PATH/scripts/action/bootstrap.mjs" build "$NETSPLIT_BUILD"

    # Only this script gets the token, and it runs none of the project's code.
    - name: Read the inputs and fetch the base
      id: plan
      shell: bash
      env:
        NETSPLIT_NODEJS: ${{ steps.build.outputs.node }}
        NETSPLIT_BUILD: ${{ steps.build.outputs.path }}
        NETSPLIT_WORKING_DIRECTORY: ${{ inputs.working-directory }}
        NETSPLIT_CHECK: ${{ inputs.check }}
        NETSPLIT_RACE: ${{ inputs.race }}
        NETSPLIT_DRILL: ${{ inputs.drill }}
        NETSPLIT_CHECK_ARGS: ${{ inputs.check-args }}
        NETSPLIT_RACE_ARGS: ${{ inputs.race-args }}
        NETSPLIT_DRILL_ARGS: ${{ inputs.drill-args }}
        NETSPLIT_SHARD: ${{ inputs.shard }}
        NETSPLIT_CHANGED_SINCE: ${{ inputs.changed-since }}
        NETSPLIT_CACHE: ${{ inputs.cache }}
        NETSPLIT_TOKEN: ${{ inputs.token }}
      run: exec "$NETSPLIT_NODEJS" "$NETSPLIT_BUILD/dist/action.js" plan

    - name: Save the build
      if: inputs.cache == 'true' && steps.compile.outputs.built == 'true' && steps.plan.outputs.saves-build == 'true'
      uses: actions/cache/save@v5
      with:
        path: ${{ steps.build.outputs.path }}
        key: ${{ steps.build.outputs.key }}

    - name: Restore the cache
      id: cache
      if: inputs.cache == 'true'
      uses: actions/cache/restore@v5
      with:
        path: ${{ steps.plan.outputs.cache-paths }}
        key: ${{ steps.plan.outputs.cache-prefix }}${{ github.sha }}
        restore-keys: ${{ steps.plan.outputs.cache-prefix }}

    # It succeeds whatever is found, so that the cache is saved. The last step fails.
    - name: Run Netsplit
      id: run
      shell: bash
      env:
        NETSPLIT_NODEJS: ${{ steps.build.outputs.node }}
        NETSPLIT_BUILD: ${{ steps.build.outputs.path }}
        NETSPLIT_PLAN: ${{ steps.plan.outputs.file }}
      run: exec "$NETSPLIT_NODEJS" "$NETSPLIT_BUILD/dist/action.js" run "$NETSPLIT_PLAN"

    - name: Save the cache
      if: inputs.cache == 'true' && steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@v5
      with:
        path: ${{ steps.plan.outputs.cache-paths }}
        key: ${{ steps.plan.outputs.cache-prefix }}${{ github.sha }}

    - name: Exit with Netsplit's status
      shell: bash
      env:
        NETSPLIT_STATUS: ${{ steps.run.outputs.status }}
      run: exit "${NETSPLIT_STATUS:-2}"
