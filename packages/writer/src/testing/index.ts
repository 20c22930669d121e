export { storedSite } from './stored-site.ts';
