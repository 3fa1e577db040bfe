using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Questions about the compiler's operations that several rules ask.</summary>
internal static class Operations
{
    /// <summary>Returns the operand of conversions that do not call an operator.</summary>
    public static IOperation SkipConversions(this IOperation operation) =>
        operation is IConversionOperation { OperatorMethod: null } conversion ? conversion.Operand.SkipConversions() : operation;

    /// <summary>Returns the symbol of a lambda or a local function; null for any other operation.</summary>
    public static IMethodSymbol? GetFunction(this IOperation operation) =>
        (operation as IAnonymousFunctionOperation)?.Symbol ?? (operation as ILocalFunctionOperation)?.Symbol;

    public static IEnumerable<IOperation> GetAncestors(this IOperation operation)
    {
        for (var ancestor = operation.Parent; ancestor is not null; ancestor = ancestor.Parent)
        {
            yield return ancestor;
        }
    }

    public static bool CanBeCancelled(this IOperation token) =>
        token.SkipConversions() is not (IDefaultValueOperation or IPropertyReferenceOperation { Property.Name: "None" });

    /// <summary>Whether the expression is only compared with null, as in a lazy initialization.</summary>
    public static bool IsComparedWithNull(this IOperation operation)
    {
        var user = operation.GetAncestors().FirstOrDefault(ancestor => ancestor is not IConversionOperation);
        var other = user switch
        {
            IIsPatternOperation { Pattern: IConstantPatternOperation constant } => constant.Value,
            IBinaryOperation { OperatorKind: BinaryOperatorKind.Equals } comparison => comparison.RightOperand,
            _ => null,
        };
        return other?.SkipConversions().ConstantValue is { HasValue: true, Value: null }
            || (user is ICoalesceAssignmentOperation assignment && assignment.Target == operation);
    }
}
