/** Libraries of which nothing is known but that they are made for clusters. */

export const clusterPackages = ['process_hub', 'raft_fleet', 'rafted_value', 'ekka', 'mria', 'mnesiac', 'nebulex_distributed'];
