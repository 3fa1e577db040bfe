using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Finds waits that can last forever by accident.</summary>
internal static class WaitCheck
{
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
}
