using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>
/// Finds a loop that catches the cancellation of the instance. Its operations then throw at once, so it never waits again.
/// </summary>
internal static class RetryLoopCheck
{
    /// <summary>A loop with a constant bound up to this number ends soon.</summary>
    private const int MaxHarmlessRounds = 1000;

    public static Finding? Find(ITryOperation attempt)
    {
        var loop = attempt.GetAncestors().TakeWhile(ancestor => ancestor.GetFunction() is null).OfType<ILoopOperation>().FirstOrDefault();
        var handler = attempt.Catches.FirstOrDefault(CatchesCancellation);
        if (loop is null or IForEachLoopOperation || handler is null || HasSmallBound(loop) || GetOwnCode(handler).Any(LeavesLoop))
        {
            return null;
        }

        var tried = new HashSet<IOperation>(GetOwnCode(attempt.Body));
        var firstWait = GetOwnCode(attempt.Body).OfType<IAwaitOperation>().FirstOrDefault();
        var spins = firstWait is not null && GetOwnCode(firstWait).Any(IsCancellableArgument)
            && !GetOwnCode(loop)
                .Any(operation => !tried.Contains(operation) && (operation is IAwaitOperation || TestsCancellation(operation)))
            && !GetOwnCode(attempt.Body).Any(operation => operation is IPropertyReferenceOperation && TestsCancellation(operation));
        return spins ? new(WorkflowRules.SwallowedCancellation, handler) : null;
    }

    private static IEnumerable<IOperation> GetOwnCode(IOperation code) => code.Descendants()
        .Where(operation =>
            operation.GetAncestors().TakeWhile(ancestor => ancestor != code).All(ancestor => ancestor.GetFunction() is null));

    private static bool CatchesCancellation(ICatchClauseOperation clause) => clause.Filter is null && clause.ExceptionType.GetFullName()
        is "System.Object" or "System.Exception" or "System.OperationCanceledException" or "System.Threading.Tasks.TaskCanceledException";

    private static bool LeavesLoop(IOperation operation) =>
        operation is IThrowOperation or IReturnOperation or IBranchOperation { BranchKind: not BranchKind.Continue };

    private static bool HasSmallBound(ILoopOperation loop)
    {
        var condition = (loop as IForLoopOperation)?.Condition ?? (loop as IWhileLoopOperation)?.Condition;
        return condition is not null && condition.DescendantsAndSelf().Any(part => part is IBinaryOperation
        {
            OperatorKind: BinaryOperatorKind.LessThan or BinaryOperatorKind.LessThanOrEqual,
            RightOperand.ConstantValue.Value: int and <= MaxHarmlessRounds,
        });
    }

    private static bool IsCancellableArgument(IOperation operation) => operation is IArgumentOperation argument
        && argument.Value.Type.Is("System.Threading", "CancellationToken")
        && argument.Value.CanBeCancelled();

    private static bool TestsCancellation(IOperation operation) => operation
        is IPropertyReferenceOperation { Property.Name: "IsCancellationRequested" }
        or IInvocationOperation { TargetMethod.Name: "ThrowIfCancellationRequested" };
}
