/** A dashboard panel, with only the options that our dashboards need. `dashboardJson` converts it to Grafana's JSON. */
export interface Panel {
  title: string;
  /** What the values mean, and when to investigate. */
  description: string;
  type: 'timeseries' | 'stat' | 'table' | 'bargauge';
  /** Grafana's name of the unit, or `level` for the values of `etcdops_outcome`. */
  unit: 'short' | 's' | 'bytes' | 'Bps' | 'ops' | 'percentunit' | 'dateTimeFromNow' | 'level';
  /** PromQL, and the legend. In a table, the legend is the title of the value column; '' hides the column. */
  queries: readonly (readonly [expr: string, legend: string])[];
  /** The values at which the panel turns yellow and red. With `below`, lower values are worse. */
  thresholds?: { warn: number; bad: number; below?: boolean };
  /** For values that are far from zero and close to each other: the axis need not include zero. */
  anyScale?: true;
  /** The width, in columns of Grafana's 24-column grid. The default is 12. */
  width?: 6 | 8 | 12 | 24;
}

export interface Dashboard {
  uid: string;
  title: string;
  description: string;
  /** The drop-down filters at the top of the dashboard. Each offers the values that a label has in `metric`. */
  variables: readonly { name: string; label: string; metric: string }[];
  rows: readonly { title: string; panels: readonly Panel[] }[];
}

const COLUMNS = 24;
const HEIGHT = 8;
const DATASOURCE = { type: 'prometheus', uid: '${datasource}' };
const LEVEL_MAPPINGS = [
  {
    type: 'value',
    options: {
      0: { text: 'good', color: 'green' },
      1: { text: 'unknown', color: 'text' },
      2: { text: 'warning', color: 'yellow' },
      3: { text: 'critical', color: 'red' },
    },
  },
];

/** Returns Grafana's dashboard model, in the schema that Grafana 9 and newer read. */
export function dashboardJson({ uid, title, description, variables, rows }: Dashboard): string {
  const panels: unknown[] = [];
  let y = 0;
  for (const row of rows) {
    panels.push({
      id: panels.length + 1,
      type: 'row',
      title: row.title,
      gridPos: { x: 0, y, w: COLUMNS, h: 1 },
      panels: [],
    });
    y++;
    let x = 0;
    for (const panel of row.panels) {
      const w = panel.width ?? 12;
      if (x + w > COLUMNS) [x, y] = [0, y + HEIGHT];
      panels.push(panelJson(panel, panels.length + 1, { x, y, w, h: HEIGHT }));
      x += w;
    }
    y += HEIGHT;
  }
  const model = {
    uid,
    title,
    description,
    tags: ['etcd-ops'],
    editable: true,
    schemaVersion: 39,
    version: 1,
    refresh: '30s',
    time: { from: 'now-6h', to: 'now' },
    timezone: 'browser',
    graphTooltip: 1,
    links: [
      {
        type: 'dashboards',
        title: 'etcd-ops',
        tags: ['etcd-ops'],
        asDropdown: true,
        keepTime: true,
        includeVars: true,
        icon: 'external link',
        tooltip: '',
        targetBlank: false,
      },
    ],
    templating: { list: [datasourceVariable(), ...variables.map(variableJson)] },
    annotations: { list: [] },
    panels,
  };
  return `${JSON.stringify(model, undefined, 2)}\n`;
}

function panelJson(panel: Panel, id: number, gridPos: object): unknown {
  const { title, description, type, unit, queries, thresholds, anyScale = false } = panel;
  const isTable = type === 'table';
  return {
    id,
    type,
    title,
    description,
    gridPos,
    datasource: DATASOURCE,
    fieldConfig: {
      defaults: {
        ...(unit === 'level' ? { mappings: LEVEL_MAPPINGS } : { unit }),
        min: unit === 'dateTimeFromNow' || anyScale ? undefined : 0,
        ...thresholdsJson(thresholds, type),
        ...linksJson(panel),
      },
      overrides: [],
    },
    options: optionsOf(type),
    ...(isTable ? { transformations: columnsJson(queries) } : {}),
    targets: queries.map(([expr, legendFormat], index) => ({
      refId: refIdOf(index),
      datasource: DATASOURCE,
      expr,
      legendFormat,
      // A range query would show the last level of a cluster that is no longer scraped.
      ...(isTable || unit === 'level' ? { instant: true, range: false } : {}),
      ...(isTable ? { format: 'table' } : {}),
    })),
  };
}

/** Joins all queries into one table. Hides the query time: next to "5 minutes ago" it could be mistaken for a result. */
function columnsJson(queries: Panel['queries']): unknown[] {
  const columns = queries.map(([, name], index) => {
    const column = queries.length === 1 ? 'Value' : `Value #${refIdOf(index)}`;
    return { column, name };
  });
  const hidden = ['Time', ...columns.filter(({ name }) => name === '').map(({ column }) => column)];
  const named = columns.filter(({ name }) => name !== '');
  return [
    { id: 'merge', options: {} },
    {
      id: 'organize',
      options: {
        excludeByName: Object.fromEntries(hidden.map((column) => [column, true])),
        indexByName: {},
        renameByName: Object.fromEntries(named.map(({ column, name }) => [column, name])),
      },
    },
  ];
}

/** Links each cluster's series to that cluster's dashboard. */
function linksJson({ queries }: Panel): object {
  if (!queries.every(([, legend]) => legend === '{{cluster}}')) return {};
  const url = '/d/etcd-ops-cluster?var-cluster=${__field.labels.cluster}&${__url_time_range}';
  return { links: [{ title: 'This cluster', url }] };
}

function refIdOf(index: number): string {
  return String.fromCharCode('A'.charCodeAt(0) + index);
}

function thresholdsJson(thresholds: Panel['thresholds'], type: Panel['type']): object {
  if (thresholds === undefined) return { thresholds: { mode: 'absolute', steps: [{ color: 'green', value: null }] } };
  const { warn, bad, below = false } = thresholds;
  const steps = below
    ? [
        ['red', null],
        ['yellow', bad],
        ['green', warn],
      ]
    : [
        ['green', null],
        ['yellow', warn],
        ['red', bad],
      ];
  return {
    thresholds: { mode: 'absolute', steps: steps.map(([color, value]) => ({ color, value })) },
    color: { mode: type === 'timeseries' ? 'palette-classic' : 'thresholds' },
    ...(type === 'timeseries' ? { custom: { thresholdsStyle: { mode: 'dashed' } } } : {}),
  };
}

function optionsOf(type: Panel['type']): object {
  switch (type) {
    case 'timeseries':
      return {
        legend: { showLegend: true, displayMode: 'list', placement: 'bottom', calcs: [] },
        tooltip: { mode: 'multi', sort: 'desc' },
      };
    case 'stat':
    case 'bargauge':
      return { reduceOptions: { calcs: ['lastNotNull'], fields: '', values: false } };
    case 'table':
      return { showHeader: true, frameIndex: 0 };
  }
}

function datasourceVariable(): unknown {
  return { name: 'datasource', label: 'Data source', type: 'datasource', query: 'prometheus' };
}

function variableJson({ name, label, metric }: Dashboard['variables'][number]): unknown {
  const query = `label_values(${metric}, ${name})`;
  return {
    name,
    label,
    type: 'query',
    datasource: DATASOURCE,
    definition: query,
    query: { query, refId: name },
    refresh: 2,
    sort: 1,
    multi: true,
    includeAll: true,
    allValue: '.*',
    current: { text: 'All', value: '$__all' },
  };
}
