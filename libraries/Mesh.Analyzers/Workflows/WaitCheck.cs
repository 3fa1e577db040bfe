using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Finds waits that can lose a signal, or that can last forever by accident.</summary>
internal static class WaitCheck
{
    /// <summary>Finds a race in a loop whose losing receive stays open, and takes a signal that the next round should get.</summary>
    /// <param name="race">A call of <c>Task.WhenAny</c>.</param>
    /// <param name="isInRound">Whether the call runs in a round of <c>LoopAsync</c>, whose end drops the open receives.</param>
    public static Finding? FindLostSignal(IOperation race, bool isInRound)
    {
        var owners = race.GetAncestors().TakeWhile(ancestor => ancestor.GetFunction() is null).ToArray();
        var loop = owners.OfType<ILoopOperation>().FirstOrDefault();
        var scope = loop?.Body ?? (isInRound ? owners.LastOrDefault() : null);
        if (scope is null || scope.Descendants().Any(operation => operation is IInvocationOperation { TargetMethod.Name: "Cancel" }))
        {
            return null;
        }

        var later = scope.Descendants().Where(operation => operation.Syntax.SpanStart >= race.Syntax.Span.End).ToArray();
        var receives = scope.Descendants().OfType<IVariableDeclaratorOperation>()
            .Where(declarator => IsReceive(declarator.GetVariableInitializer()?.Value))
            .Select(declarator => declarator.Symbol)
            .Count(local => race.Descendants().Any(operation => RefersTo(operation, local)) && !IsUsedAgain(local))
            + race.Descendants().Count(IsReceive);
        var waits = later.Where(operation => operation is IAwaitOperation { Operation: IInvocationOperation }).ToArray();

        // A single receive that loses often ends the loop.
        var losesSignal = receives > 1 ? loop is not null || waits.Length > 0 : receives == 1 && waits.Any(AlwaysRuns);
        return losesSignal ? new(WorkflowRules.LostSignal, race) : null;

        bool IsUsedAgain(ILocalSymbol local) => later.Where(operation => RefersTo(operation, local)).Any(reference =>
            reference.Parent is IAwaitOperation
                ? AlwaysRuns(reference)
                : reference.GetAncestors().First(ancestor => ancestor is not IConversionOperation)
                    is not (IBinaryOperation or IPropertyReferenceOperation));

        bool AlwaysRuns(IOperation operation) =>
            !operation.GetAncestors().TakeWhile(ancestor => ancestor != scope)
                .Any(ancestor => ancestor is IConditionalOperation or ISwitchOperation or ISwitchExpressionOperation)
            && !later.Any(exit => exit is IReturnOperation or IBranchOperation or IThrowOperation
                && exit.Syntax.Span.End <= operation.Syntax.SpanStart
                && exit.GetAncestors().TakeWhile(ancestor => ancestor != scope).All(ancestor => ancestor.GetFunction() is null));
    }

    /// <summary>Finds a wait for the time until a deadline. One millisecond late, that time is <c>Timeout.InfiniteTimeSpan</c>.</summary>
    public static Finding? FindEndlessWait(MemberUse use)
    {
        if (use.FindArgument("TimeSpan") is not IBinaryOperation
            {
                OperatorKind: BinaryOperatorKind.Subtract,
                RightOperand: IPropertyReferenceOperation { Property.Name: "Now" },
            } remaining)
        {
            return null;
        }

        var function = use.Operation.GetAncestors().TakeWhile(ancestor => ancestor.GetFunction() is null).LastOrDefault();
        var deadline = remaining.LeftOperand.Syntax.ToString();
        var isCompared = function?.Descendants().OfType<IBinaryOperation>().Any(comparison =>
            comparison.Type?.SpecialType == SpecialType.System_Boolean && comparison.Syntax.ToString().Contains(deadline)) == true;
        return isCompared ? null : new(WorkflowRules.EndlessWait, remaining, remaining.Syntax.ToString());
    }

    private static bool IsReceive(IOperation? operation) =>
        operation is IInvocationOperation { TargetMethod: { Name: "ReceiveAsync" or "ReceiveRequestAsync" } method }
            && method.IsOfContext();

    private static bool RefersTo(IOperation operation, ILocalSymbol local) =>
        operation is ILocalReferenceOperation reference && reference.Local.IsSame(local);
}
