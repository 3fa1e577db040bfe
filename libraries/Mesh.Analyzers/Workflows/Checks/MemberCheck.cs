using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Finds ambient values, injected services and foreign scheduling outside steps.</summary>
internal sealed class MemberCheck(ProjectFacts project, OpenOperations operations, Action<Finding> report)
{
    public const string AvoidStatic = "Pass the data in the workflow's input, or use it only in steps";

    private const string LimitFanOut =
        "To limit how many steps run at once, await Task.WhenAll for each Chunk of the items, "
        + "or call WaitAsync() without arguments and await it";

    public void Check(MemberUse use)
    {
        if (ForbiddenMembers.Find(use.Operation, use.Member) is { } forbidden)
        {
            var isValue = forbidden.Rule == WorkflowRules.ChangingValue;
            report(forbidden.WithRule(isValue ? WorkflowRules.FurtherChangingValue : WorkflowRules.FurtherForeignScheduling));
        }
        else if (FindValueRemedy(use) is { } remedy)
        {
            report(new(WorkflowRules.FurtherChangingValue, use.Operation, use.DisplayName, remedy));
        }
        else if (FindSchedulingRemedy(use) is { } other)
        {
            report(new(WorkflowRules.FurtherForeignScheduling, use.Operation, use.DisplayName, other));
        }
        else if (FindInjectedService(use) is { } service)
        {
            report(new(WorkflowRules.FurtherInjectedService, use.Operation, service.Syntax.ToString()));
        }
        else if (use.Member.Name is "Add" or "Record" && use.Type.StartsWith("System.Diagnostics.Metrics.", StringComparison.Ordinal))
        {
            report(new(WorkflowRules.RepeatedMeasurement, use.Operation, use.DisplayName));
        }

        FollowTask(use);
    }

    private static bool IsAwaitedDirectly(IOperation operation) => operation.Parent is IAwaitOperation;

    private static bool IsConnection(INamedTypeSymbol type) =>
        type.GetSelfAndBaseTypes().Any(owner => owner.Is("System.Data.Common", "DbConnection"));

    private static bool IsOnlyForDiagnostics(IOperation operation) => operation.GetAncestors().OfType<IInvocationOperation>().Any(call =>
        call.TargetMethod.ContainingNamespace.ToDisplayString() is "Microsoft.Extensions.Logging" or "System.Diagnostics"
        || call.TargetMethod.Parameters.Any(parameter => parameter.Type.Name == "ILogger"));

    private static bool IsOfFramework(ISymbol member) =>
        member.ContainingType.GetFullName().Split('.')[0] is "System" or "Microsoft";

    private string? FindValueRemedy(MemberUse use) => (use.Type, use.Member.Name) switch
    {
        ("System.Environment", not ("NewLine" or "Exit" or "FailFast")) => ForbiddenMembers.UseStep,
        ("System.Threading.Thread", "CurrentThread") or ("System.Console", "Read" or "ReadLine" or "ReadKey") => ForbiddenMembers.UseStep,
        ("System.Linq.Enumerable" or "System.Linq.AsyncEnumerable", "Shuffle") => ForbiddenMembers.UseStep,
        ("System.Diagnostics.ActivityTraceId" or "System.Diagnostics.ActivitySpanId", "CreateRandom") => ForbiddenMembers.UseStep,
        ("System.AppContext", "TryGetSwitch" or "GetData" or "BaseDirectory") => ForbiddenMembers.UseStep,
        ("System.Diagnostics.Activity", "Id" or "RootId" or "ParentId" or "TraceId" or "SpanId" or "ParentSpanId" or "GetBaggageItem")
            when !IsOnlyForDiagnostics(use.Operation) => ForbiddenMembers.UseStep,
        ("System.Threading.AsyncLocal" or "System.Threading.ThreadLocal", "Value") => "Pass the value as a parameter",
        ("System.IO.Path", "GetTempFileName" or "GetTempPath" or "GetRandomFileName" or "Exists") => ForbiddenMembers.UseStep,
        ("System.IO.FileInfo" or "System.IO.DirectoryInfo" or "System.IO.FileStream", ".ctor") => ForbiddenMembers.UseStep,
        ("System.IO.StreamReader" or "System.IO.StreamWriter", ".ctor") when use.Takes("String") => ForbiddenMembers.UseStep,
        ("System.Diagnostics.Process" or "System.Net.Dns" or "System.Net.Mail.SmtpClient", _) => ForbiddenMembers.UseStep,
        ("System.Net.Sockets.Socket" or "System.Net.Sockets.TcpClient", _) => ForbiddenMembers.UseStep,
        (_, "Open" or "OpenAsync") when IsConnection(use.Member.ContainingType) => ForbiddenMembers.UseStep,
        _ when use.Member.IsStatic && use.Operation.Type?.Name != "ILogger" && IsChangedStatic(use.Member) => AvoidStatic,
        _ => null,
    };

    private bool IsChangedStatic(ISymbol member) => !IsOfFramework(member)
        && (member is IFieldSymbol { IsReadOnly: false, IsConst: false } or IPropertySymbol { SetMethod: not null }
            || project.IsChanged(member));

    private string? FindSchedulingRemedy(MemberUse use) => (use.Type, use.Member.Name) switch
    {
        ("System.Threading.Tasks.Task" or "System.Threading.Tasks.ValueTask", "Result") when IsOpen(use) => "Use await",
        (_, "GetResult") when use.Member.ContainingType.Name.EndsWith("Awaiter", StringComparison.Ordinal) && IsOpen(use) => "Use await",
        ("System.Threading.Tasks.Task", "WhenEach") => "Call Task.WhenAny in a loop, and remove each finished task from the list",
        ("System.Threading.Tasks.Task", "Start") or ("System.Linq.ParallelEnumerable", "AsParallel") => ForbiddenMembers.RunInStep,
        ("System.Threading.Tasks.TaskFactory", "ContinueWhenAll" or "ContinueWhenAny") => "Use await",
        ("System.Threading.Tasks.TaskAsyncEnumerableExtensions", "ToBlockingEnumerable") => "Use await foreach",
        ("System.Threading.SemaphoreSlim", "Wait" or "WaitAsync") when use.Subject?.IsStatic == true =>
            "A static semaphore is released by other instances. Wait for it inside the step",
        ("System.Threading.SemaphoreSlim", "Wait") => LimitFanOut,
        ("System.Threading.SemaphoreSlim", "WaitAsync") when !IsPlainWait(use) => LimitFanOut,
        ("System.Threading.Channels.ChannelReader", "ReadAllAsync") => "Keep the items in a Queue<T>, or receive them as signals",
        ("System.Threading.Tasks.Dataflow.ActionBlock" or "System.Threading.Tasks.Dataflow.TransformBlock", ".ctor") =>
            ForbiddenMembers.RunInStep,
        ("System.Timers.Timer", ".ctor") or ("System.Threading.SpinWait", "SpinUntil") => ForbiddenMembers.UseSleep,
        ("System.Threading.ManualResetEventSlim" or "System.Threading.CountdownEvent" or "System.Threading.Monitor", "Wait")
            or ("System.Threading.WaitHandle", "WaitOne" or "WaitAll" or "WaitAny")
            or ("System.Collections.Concurrent.BlockingCollection", "Take" or "GetConsumingEnumerable") =>
            "Await a TaskCompletionSource instead",
        _ => null,
    };

    /// <summary>Only then does the semaphore resume the method without the thread pool.</summary>
    private static bool IsPlainWait(MemberUse use) => IsAwaitedDirectly(use.Operation)
        && !use.Takes("TimeSpan")
        && !use.Takes("Int32")
        && use.FindArgument("CancellationToken")?.CanBeCancelled() != true;

    private bool IsOpen(MemberUse use) => use.Subject is { } task && operations.IsOpen(task);

    /// <summary>A service whose method takes the context decides itself what runs in a step.</summary>
    private IOperation? FindInjectedService(MemberUse use)
    {
        var method = use.Member as IMethodSymbol;
        if ((use.Member.IsStatic && method?.IsExtensionMethod != true) || method?.Name == ".ctor" || method?.IsWorkflowCode() == true)
        {
            return null;
        }

        var receiver = use.SubjectExpression;
        var isExempt = receiver is IInstanceReferenceOperation || (receiver as IMemberReferenceOperation)?.Member.IsDeterministic() == true;
        return !isExempt && project.IsOnlyForSteps(receiver?.Type) ? receiver : null;
    }

    private void FollowTask(MemberUse use)
    {
        const int RunContinuationsAsynchronously = 64;
        switch (use.Type, use.Member.Name)
        {
            case ("System.Threading.Tasks.TaskCompletionSource", ".ctor")
                when use.FindArgument("TaskCreationOptions")?.ConstantValue.Value is int options
                    && (options & RunContinuationsAsynchronously) != 0:
                use.Result.AsynchronousSource = use.Operation;
                break;

            // A direct await posts to the workflow's scheduler. WhenAny, WhenAll and WaitAsync continue on the thread pool.
            case ("System.Threading.Tasks.TaskCompletionSource", "Task")
                when use.Subject?.AsynchronousSource is { } source && !IsAwaitedDirectly(use.Operation):
                report(new(
                    WorkflowRules.FurtherForeignScheduling,
                    source,
                    "RunContinuationsAsynchronously",
                    "Create the TaskCompletionSource without this option"));
                break;
            case ("System.Threading.Tasks.Task", "WhenAll" or "WhenAny"):
                use.Result.Operations = operations.ToArray();
                break;
            case (_, "GetAwaiter" or "ConfigureAwait" or "AsTask" or "WaitAsync"):
                use.Result.Operations = use.Subject?.Operations;
                use.Result.Result = use.Subject?.Result;
                break;
            case ("System.Threading.Tasks.Task" or "System.Threading.Tasks.ValueTask", "IsCompleted" or "IsCompletedSuccessfully"
                or "Status")
                when use.Subject is { Operations: not null } task:
                task.Operations = null; // the code knows whether the task has a result
                break;
        }
    }
}
