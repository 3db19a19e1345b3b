/** A reporter for vitest. Prints a failure with its reason at once, since a run on hosts is long and may be stopped. */
import type { Reporter, TestCase, TestModule, TestSuite } from 'vitest/node';

type Errors = Readonly<ReturnType<TestModule['errors']>> | undefined;

const printErrors = (where: string, errors: Errors): void => {
  for (const { message, diff, stacks } of errors ?? []) {
    const place = stacks?.map(({ file, line }) => `  at ${file}:${line}`).slice(0, 3) ?? [];
    console.log([`FAILED ${where}`, message, ...(diff ? [diff] : []), ...place].join('\n'));
  }
};

export default class FailureReporter implements Reporter {
  onTestCaseResult(test: TestCase): void {
    printErrors(`${test.module.relativeModuleId} > ${test.fullName}`, test.result().errors);
  }

  onTestSuiteResult(suite: TestSuite): void {
    printErrors(`${suite.module.relativeModuleId} > ${suite.fullName}`, suite.errors());
  }

  onTestModuleEnd(file: TestModule): void {
    printErrors(file.relativeModuleId, file.errors());
  }
}
