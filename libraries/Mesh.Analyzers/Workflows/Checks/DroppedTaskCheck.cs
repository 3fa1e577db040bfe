using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Finds asynchronous work that the lambda of a step starts and does not await.</summary>
/// <remarks>The compiler reports CS4014 if the caller or the called method is async, so this check leaves those calls out.</remarks>
internal static class DroppedTaskCheck
{
    public static Finding? Find(IOperation operation)
    {
        if (operation is not IInvocationOperation call || !(IsDropped(call) || IsAsyncForEach(call)))
        {
            return null;
        }

        // A service that the step calls may start background work on purpose.
        return call.GetAncestors().Any(ancestor => ancestor.GetFunction()?.IsStep() == true)
            ? new(WorkflowRules.DroppedTask, call, call.TargetMethod.Name)
            : null;
    }

    /// <summary>Methods such as <c>Task.Run</c> and <c>ContinueWith</c> state that the work is meant for the background.</summary>
    private static bool IsDropped(IInvocationOperation call) =>
        call is { Parent: IExpressionStatementOperation, TargetMethod.IsAsync: false }
        && call.TargetMethod.OriginalDefinition.ReturnType.GetFullName()
            is "System.Threading.Tasks.Task" or "System.Threading.Tasks.ValueTask"
        && call.TargetMethod.ContainingNamespace.ToDisplayString() != "System.Threading.Tasks"
        && call.GetAncestors().Select(ancestor => ancestor.GetFunction()).OfType<IMethodSymbol>().FirstOrDefault() is { IsAsync: false };

    private static bool IsAsyncForEach(IInvocationOperation call) => call.TargetMethod.Name == "ForEach"
        && call.Arguments.Any(argument =>
            (argument.Value as IDelegateCreationOperation)?.Target.GetFunction() is { IsAsync: true, ReturnsVoid: true });
}
