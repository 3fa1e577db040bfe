using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class CompilerPatternTests(ITestOutputHelper output) : WorkflowTest(output)
{
    [Theory]
    [InlineData(typeof(UnawaitedReceiveTests))] // has lambdas, local functions and an iterator
    [InlineData(typeof(FirstBuild))]
    public void Class_OfTheCSharpCompiler_HasKnownPatterns(Type type)
    {
        Assert.Null(CompilerPatterns.FindUnknownMethod(type));
        Assert.Null(CompilerPatterns.FindUnknownClosure(type));
    }

    [Fact]
    public async Task Workflow_OfAnotherCompiler_IsReportedAtStartup()
    {
        await StartClusterAsync(_ => Task.FromResult(""));

        await DeployAsync<ForeignBuild>(_ => Task.FromResult(""));

        Assert.True(IsLogged("Task inspection is limited", "'job'", "'Machine'", "RaceAsync"));
        Assert.True(IsLogged("Captured variables are not copied", "'job'", "'Variables'", "step.Services"));
    }

    public sealed class ForeignBuild(Scripts scripts, TimeProvider clock, ILogger log, Scoped scoped)
        : ScriptedWorkflow(scripts, clock, log, scoped)
    {
        [CompilerGenerated]
        internal sealed record Variables(int Counter);

        internal sealed class Machine : IAsyncStateMachine
        {
            public void MoveNext() => throw new NotSupportedException();

            public void SetStateMachine(IAsyncStateMachine stateMachine) => throw new NotSupportedException();
        }
    }
}
