export { builtInTable, customTable, type ObjectTable } from './object-table.ts';
