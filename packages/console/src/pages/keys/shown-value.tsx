import type { ShownValue } from '@etcd-ops/http-api';
import { memo, useMemo, type ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { DiffView } from './diff-view.tsx';
import { PlainText } from './plain-text.tsx';
import { formToCompare, textIn, type Form } from './value-forms.ts';

/** Shows a value in one format. It is memoised, because a page may poll a value of several MB. */
export const ValueText = memo(function ValueText(props: { value: ShownValue | undefined; form: Form }): ReactNode {
  return <PlainText form={props.form} text={textIn(props.value, props.form)} />;
});

/** Shows the diff of two values, in a format that shows their difference. */
export function ValueDiff(props: {
  before: ShownValue | undefined;
  after: ShownValue | undefined;
  form: Form;
  heads: readonly [ReactNode, ReactNode];
  label?: string;
}): ReactNode {
  const { before, after, form: wanted, ...rest } = props;
  const texts = useTexts();
  const compared = useMemo(() => {
    const form = formToCompare(before, after, wanted);
    return { form, before: textIn(before, form), after: textIn(after, form) };
  }, [before, after, wanted]);
  return (
    <>
      {compared.form !== wanted && (
        <p className="quiet small value-note">{texts.comparedAs(texts.forms[wanted], texts.forms[compared.form])}</p>
      )}
      <DiffView {...compared} {...rest} />
    </>
  );
}
