using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>A call, or a read of a property or a field, with what the walker knows about its values.</summary>
/// <param name="operation">The expression.</param>
/// <param name="member">The method, the constructor, the property or the field.</param>
/// <param name="receiver">The object; null for a static member and for a constructor.</param>
/// <param name="arguments">The arguments, in the order of the parameters.</param>
/// <param name="result">The value of the expression.</param>
internal sealed class MemberUse(IOperation operation, ISymbol member, Value? receiver, IReadOnlyList<Value> arguments, Value result)
{
    public IOperation Operation => operation;

    public ISymbol Member => member;

    public IReadOnlyList<Value> Arguments => arguments;

    public Value Result => result;

    /// <summary>The receiver, or else the first argument, as in a call of an extension method.</summary>
    public Value? Subject => receiver ?? (arguments.Count > 0 ? arguments[0] : null);

    public IEnumerable<Value> Inputs => receiver is null ? arguments : arguments.Prepend(receiver);

    public IReadOnlyList<IParameterSymbol> Parameters => (member as IMethodSymbol)?.Parameters ?? [];

    /// <summary>The member's type with its namespace, and without type arguments.</summary>
    public string Type { get; } = member.ContainingType.GetFullName();

    /// <summary>The name of the member in a message.</summary>
    public string DisplayName =>
        member.Name == ".ctor" ? $"new {member.ContainingType.Name}" : $"{member.ContainingType.Name}.{member.Name}";

    /// <summary>The expression for the <see cref="Subject"/>, without conversions.</summary>
    public IOperation? SubjectExpression => (operation switch
    {
        IInvocationOperation call => call.Instance ?? call.Arguments.FirstOrDefault()?.Value,
        IObjectCreationOperation creation => creation.Arguments.FirstOrDefault()?.Value,
        IConversionOperation conversion => conversion.Operand,
        IMemberReferenceOperation reference => reference.Instance,
        _ => null,
    })?.SkipConversions();

    public bool Takes(string typeName) => Parameters.Any(parameter => parameter.Type.Name == typeName);

    /// <summary>Returns the first argument for a parameter of a type.</summary>
    public IOperation? FindArgument(string typeName) => operation.ChildOperations.OfType<IArgumentOperation>()
        .FirstOrDefault(argument => argument.Parameter?.Type.Name == typeName)?.Value;
}
