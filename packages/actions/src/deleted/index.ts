export { compareDeletions } from './compare-deletions.ts';
export { listDeleted, type DeletedRequest } from './list-deleted.ts';
export { deletedOverNats } from './remote-deleted.ts';
