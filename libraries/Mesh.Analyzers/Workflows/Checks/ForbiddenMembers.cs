using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>The members of .NET that a workflow can use only inside a step, and what to use instead.</summary>
internal static class ForbiddenMembers
{
    public const string UseStep = "Get it in a step: await context.StepAsync(\"name\", step => ...)";
    public const string UseSleep = "Use await context.SleepAsync(\"name\", time)";
    public const string RunInStep = "Run the work in a step: await context.StepAsync(\"name\", step => ...)";

    private const string UseNow = "Use context.Now";
    private const string RaceWithSleep =
        "To limit a wait, use context.RaceAsync with context.SleepAsync. To limit work, cancel its token after that sleep, and await the work";

    /// <summary>Returns the finding for the use of a member; null if the member is allowed.</summary>
    public static Finding? Find(IOperation operation, ISymbol member)
    {
        var type = $"{member.ContainingNamespace?.ToDisplayString()}.{member.ContainingType?.Name}";
        var name = member.Name == ".ctor" ? $"new {member.ContainingType!.Name}" : $"{member.ContainingType?.Name}.{member.Name}";
        if (FindValueRemedy(type, member) is { } remedy)
        {
            return new(WorkflowRules.ChangingValue, operation, name, remedy);
        }

        return FindSchedulingRemedy(type, member, operation) is { } other ? new(WorkflowRules.ForeignScheduling, operation, name, other) : null;
    }

    private static string? FindValueRemedy(string type, ISymbol member) => (type, member.Name) switch
    {
        ("System.DateTime" or "System.DateTimeOffset", "Now" or "UtcNow" or "Today") => UseNow,
        ("System.TimeProvider", "GetUtcNow" or "GetLocalNow" or "GetTimestamp" or "GetElapsedTime") => UseNow,
        ("System.Diagnostics.Stopwatch", ".ctor" or "StartNew" or "GetTimestamp" or "GetElapsedTime") => UseNow,
        ("System.Environment", "TickCount" or "TickCount64") => UseNow,
        ("System.Environment", "MachineName" or "ProcessId" or "GetEnvironmentVariable") => UseStep,
        ("System.Guid", "NewGuid" or "CreateVersion7") => "Create it in a step: await context.StepAsync(\"id\", _ => Guid.NewGuid())",
        ("System.Random", "Shared") or ("System.Security.Cryptography.RandomNumberGenerator", _) => UseStep,
        ("System.Random", ".ctor") when member is IMethodSymbol { Parameters.IsEmpty: true } => UseStep,
        ("System.IO.File" or "System.IO.Directory" or "System.Net.Http.HttpClient" or "System.Net.Http.Json.HttpClientJsonExtensions", _) => UseStep,
        _ when IsMutableStatic(member) => "Make it readonly, or read it in a step",
        _ => null,
    };

    private static string? FindSchedulingRemedy(string type, ISymbol member, IOperation operation) => (type, member.Name) switch
    {
        ("System.Threading.Tasks.Task", "Delay") or ("System.Threading.Thread", "Sleep") => UseSleep,
        ("System.Threading.Timer" or "System.Threading.PeriodicTimer", ".ctor") or ("System.TimeProvider", "CreateTimer") => UseSleep,
        ("System.Threading.Tasks.Task", "Run") or ("System.Threading.Tasks.TaskFactory", "StartNew") => RunInStep,
        ("System.Threading.Tasks.Parallel" or "System.Threading.ThreadPool", _) or ("System.Threading.Thread", ".ctor") => RunInStep,
        ("System.Threading.Tasks.Task", "ContinueWith" or "Wait" or "WaitAll" or "WaitAny") => "Use await",
        ("System.Threading.Tasks.Task", "WaitAsync") when TakesTime(member) => RaceWithSleep,
        (_, "ConfigureAwait") when type.StartsWith("System.", StringComparison.Ordinal) && !KeepsContext(operation) => "Remove the call to ConfigureAwait",
        ("System.Threading.CancellationTokenSource", "CancelAfter") => RaceWithSleep,
        ("System.Threading.CancellationTokenSource", ".ctor") when TakesTime(member) => RaceWithSleep,
        ("System.Threading.CancellationTokenSource", "CancelAsync") => "Call Cancel instead",
        _ => null,
    };

    private static bool IsMutableStatic(ISymbol member) => member is { IsStatic: true, DeclaringSyntaxReferences.IsEmpty: false }
        and (IFieldSymbol { IsReadOnly: false, IsConst: false } or IPropertySymbol { SetMethod: not null });

    private static bool TakesTime(ISymbol member) =>
        member is IMethodSymbol method && method.Parameters.Any(parameter => parameter.Type.Name is "TimeSpan" or "Int32");

    /// <summary>The argument is true, or has <c>ConfigureAwaitOptions.ContinueOnCapturedContext</c>.</summary>
    private static bool KeepsContext(IOperation operation) =>
        operation is IInvocationOperation call && call.Arguments.Last().Value.ConstantValue.Value is var value
        && (value is true || (value is int options && (options & 1) != 0));
}
