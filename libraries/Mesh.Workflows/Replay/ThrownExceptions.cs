using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Mesh.Workflows;

/// <summary>Collects the exceptions that may have ended a branch of a workflow's method. Only the turn's thread may use it.</summary>
/// <remarks>
/// An async method puts its exception into its task, where nobody sees it until the task is awaited. .NET has no notification for that,
/// so this class watches first-chance exceptions, and afterward looks at where each was caught.
/// </remarks>
internal sealed class ThrownExceptions
{
    private const int MaxCount = 100;

    private HashSet<Exception>? _thrown;

    static ThrownExceptions() => AppDomain.CurrentDomain.FirstChanceException += OnThrown;

    /// <summary>Returns the exceptions since the last call that no code is known to have handled.</summary>
    public Exception[] TakeUnhandled()
    {
        var thrown = _thrown;
        _thrown = null;
        return thrown is null ? [] : [.. thrown.Where(MayHaveEndedAsyncMethod)];
    }

    public void Clear() => _thrown = null;

    private static void OnThrown(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        if (SynchronizationContext.Current is WorkflowScheduler { IsOnTurnThread: true, Thrown: var collector }
            && thrown.Exception is not (MeshException or OperationCanceledException or WorkflowFaultException)
            && (collector._thrown ??= []).Count < MaxCount)
        {
            collector._thrown.Add(thrown.Exception);
        }
    }

    /// <summary>The last frame of a stack trace is the method that has caught the exception.</summary>
    private static bool MayHaveEndedAsyncMethod(Exception exception)
    {
        var catcher = new StackTrace(exception).GetFrames().LastOrDefault()?.GetMethod();
        if (catcher?.DeclaringType?.IsAssignableTo(typeof(IAsyncStateMachine)) != true)
        {
            return false;
        }

        // The catch blocks that the compiler generates take Exception or object.
        var clauses = catcher.GetMethodBody()?.ExceptionHandlingClauses ?? [];
        return !clauses.Any(clause => clause.Flags == ExceptionHandlingClauseOptions.Clause
            && clause.CatchType!.IsSubclassOf(typeof(Exception))
            && clause.CatchType.IsInstanceOfType(exception));
    }
}
