using System.Diagnostics;
using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

[assembly: Mesh.Tests.Support.RecordCurrentTest]

namespace Mesh.Tests.Support;

/// <summary>Runs an assembly's tests, and then fails if a node is still running. Such a node slows down all later tests.</summary>
/// <remarks>xUnit 2 has no assembly fixtures, so the check needs a test framework.</remarks>
internal sealed class NodeLeakFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(15);

    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private sealed class Executor(AssemblyName name, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(name, sources, diagnostics)
    {
        protected override async void RunTestCases(
            IEnumerable<IXunitTestCase> testCases, IMessageSink executionMessageSink, ITestFrameworkExecutionOptions executionOptions)
        {
            using var hosts = DiagnosticListener.AllListeners.Subscribe(new NodeHostObserver());
            using var runner = new Runner(TestAssembly, testCases, DiagnosticMessageSink, executionMessageSink, executionOptions);
            await runner.RunAsync();
        }
    }

    private sealed class Runner(
        ITestAssembly assembly,
        IEnumerable<IXunitTestCase> tests,
        IMessageSink diagnostics,
        IMessageSink results,
        ITestFrameworkExecutionOptions options) : XunitTestAssemblyRunner(assembly, tests, diagnostics, results, options)
    {
        protected override async Task<RunSummary> RunTestCollectionAsync(
            IMessageBus messageBus,
            ITestCollection testCollection,
            IEnumerable<IXunitTestCase> testCases,
            CancellationTokenSource cancellationTokenSource)
        {
            RunningNodes.CurrentTest.Value = testCollection.DisplayName;
            return await base.RunTestCollectionAsync(messageBus, testCollection, testCases, cancellationTokenSource);
        }

        protected override async Task<RunSummary> RunTestCollectionsAsync(
            IMessageBus messageBus, CancellationTokenSource cancellationTokenSource)
        {
            var summary = await base.RunTestCollectionsAsync(messageBus, cancellationTokenSource);

            // A host that the last test has disposed of may still be stopping its node.
            var waited = Stopwatch.StartNew();
            while (RunningNodes.GetAll().Length > 0 && waited.Elapsed < StopTimeout)
            {
                await Task.Delay(100);
            }

            foreach (var nodes in RunningNodes.GetAll().GroupBy(node => node.StartedBy, node => node.Name))
            {
                var leak = new XunitException(
                    $"Nodes are still running after the last test: {string.Join(", ", nodes)}. Started by: {nodes.Key}. "
                    + "Dispose of the cluster, host or process. In a test class or fixture, implement IAsyncLifetime, "
                    + "because xUnit 2 ignores IAsyncDisposable.");
                ReportFailure(messageBus, FindTest(nodes.Key), leak);
                summary.Aggregate(new RunSummary { Total = 1, Failed = 1 });
            }

            return summary;
        }

        /// <summary>Adds a failed result to a test, because <c>dotnet test</c> neither counts a cleanup failure nor prints its message.</summary>
        private static void ReportFailure(IMessageBus messageBus, IXunitTestCase testCase, Exception exception)
        {
            var method = testCase.TestMethod;
            var test = new XunitTest(testCase, $"{testCase.DisplayName} (node leak)");
            IMessageSinkMessage[] messages =
            [
                new TestCollectionStarting([testCase], method.TestClass.TestCollection),
                new TestClassStarting([testCase], method.TestClass),
                new TestMethodStarting([testCase], method),
                new TestCaseStarting(testCase),
                new TestStarting(test),
                new TestFailed(test, 0, "", exception),
                new TestFinished(test, 0, ""),
                new TestCaseFinished(testCase, 0, 1, 1, 0),
                new TestMethodFinished([testCase], method, 0, 1, 1, 0),
                new TestClassFinished([testCase], method.TestClass, 0, 1, 1, 0),
                new TestCollectionFinished([testCase], method.TestClass.TestCollection, 0, 1, 1, 0),
            ];
            Array.ForEach(messages, message => messageBus.QueueMessage(message));
        }

        private IXunitTestCase FindTest(string startedBy) =>
            TestCases.FirstOrDefault(test => $"{test.TestMethod.TestClass.Class.Name}.{test.TestMethod.Method.Name}" == startedBy)
            ?? TestCases.FirstOrDefault(test => test.TestMethod.TestClass.TestCollection.DisplayName == startedBy)
            ?? TestCases.First();
    }
}

[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class RecordCurrentTestAttribute : BeforeAfterTestAttribute
{
    public override void Before(MethodInfo methodUnderTest) =>
        RunningNodes.CurrentTest.Value = $"{methodUnderTest.ReflectedType?.FullName}.{methodUnderTest.Name}";
}
