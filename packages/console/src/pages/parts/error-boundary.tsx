import { Component, type ReactNode } from 'react';
import { textsHook } from '../base/preferences.ts';
import { Icon } from './icon.tsx';

const useBoundaryTexts = textsHook({
  en: {
    page: 'This page cannot be shown',
    part: 'This part of the page cannot be shown',
    remedy: 'This is a bug in the console. Try again, or open another page. If it persists, report this error:',
    tryAgain: 'Try again',
  },
  zh: {
    page: '无法显示此页面',
    part: '无法显示页面的这一部分',
    remedy: '这是控制台的缺陷。请重试或打开其他页面。若问题持续，请报告以下错误：',
    tryAgain: '重试',
  },
});

interface Props {
  /** Whether the children are a whole page, with its heading. */
  isPage?: boolean;
  children: ReactNode;
}

interface State {
  error: string | undefined;
}

/**
 * Shows an error in place of children that throw while they render. React would otherwise unmount the whole console. The children are
 * rendered again when the URL changes. React supports this only in a class (react.dev/reference/react/Component).
 */
export class ErrorBoundary extends Component<Props, State> {
  override state: State = { error: undefined };

  static getDerivedStateFromError(error: unknown): State {
    return { error: String(error) };
  }

  override componentDidMount(): void {
    addEventListener('hashchange', this.#reset);
  }

  override componentWillUnmount(): void {
    removeEventListener('hashchange', this.#reset);
  }

  override render(): ReactNode {
    const { isPage = false, children } = this.props;
    const { error } = this.state;
    return error === undefined ? children : <RenderFailure error={error} isPage={isPage} onRetry={this.#reset} />;
  }

  readonly #reset = (): void => {
    if (this.state.error !== undefined) this.setState({ error: undefined });
  };
}

function RenderFailure({ error, isPage, onRetry }: { error: string; isPage: boolean; onRetry: () => void }): ReactNode {
  const texts = useBoundaryTexts();
  const failure = (
    <section className="failure unrendered" role="alert">
      <Icon sign="bad" />
      <div>
        {!isPage && <strong>{texts.part}</strong>}
        <p>{texts.remedy}</p>
        <p className="quiet small">{error}</p>
        <button type="button" className="button" onClick={onRetry}>
          {texts.tryAgain}
        </button>
      </div>
    </section>
  );
  if (!isPage) return failure;
  return (
    <main className="page">
      <h1>{texts.page}</h1>
      {failure}
    </main>
  );
}
