/**
 * A reporter for vitest. A failure is printed with its reason at once, since a run on hosts is long and may be stopped.
 * The end has how long each file took, with the time for its labs, the longest first.
 */
import type { Reporter, TestCase, TestModule, TestSuite } from 'vitest/node';

type Errors = Readonly<ReturnType<TestModule['errors']>> | undefined;

const printErrors = (where: string, errors: Errors): void => {
  for (const { message, diff, stacks } of errors ?? []) {
    const place = stacks?.map(({ file, line }) => `  at ${file}:${line}`).slice(0, 3) ?? [];
    console.log([`FAILED ${where}`, message, ...(diff ? [diff] : []), ...place].join('\n'));
  }
};

export default class FileSeconds implements Reporter {
  onTestCaseResult(test: TestCase): void {
    printErrors(`${test.module.relativeModuleId} > ${test.fullName}`, test.result().errors);
  }

  onTestSuiteResult(suite: TestSuite): void {
    printErrors(`${suite.module.relativeModuleId} > ${suite.fullName}`, suite.errors());
  }

  onTestModuleEnd(file: TestModule): void {
    printErrors(file.relativeModuleId, file.errors());
  }

  onTestRunEnd(files: readonly TestModule[]): void {
    const rows = files
      .map((file) => ({ file, seconds: Math.round(file.diagnostic().duration / 1000) }))
      .toSorted((a, b) => b.seconds - a.seconds);
    const lines = rows.map(
      ({ file, seconds }) => `${String(seconds).padStart(6)} s  ${file.state().padEnd(7)}  ${file.relativeModuleId}`,
    );
    const sum = rows.reduce((total, { seconds }) => total + seconds, 0);
    console.log(
      `\n${lines.join('\n')}\n${String(sum).padStart(6)} s  in ${rows.length} files, some of them side by side`,
    );
  }
}
