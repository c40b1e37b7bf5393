/** Finds nodes and connects them. */

export const clusterPackages = ['peerage'];
export const parts = [];
