// drill-main.ts starts this in new namespaces. It installs a site, or plays a round and prints its findings as JSON.
import { Round, type RoundOptions } from './round.ts';
import { copySite, installSite, type SiteOptions } from './site.ts';

const options = JSON.parse(process.argv[2]!) as SiteOptions | RoundOptions;
if ('faults' in options) console.log(JSON.stringify(await new Round(await copySite(options), options).play()));
else await installSite(options);
process.exit(0);
