using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Recognizes code that changes an object.</summary>
internal static class Changes
{
    /// <summary><c>GetOrAdd</c> is missing on purpose: a cache gives the same value whether or not it was filled before.</summary>
    private static readonly ImmutableHashSet<string> CollectionChanges =
    [
        "Add", "AddRange", "AddFirst", "AddLast", "AddOrUpdate", "TryAdd", "TryUpdate", "Insert", "InsertRange", "Remove", "RemoveAt",
        "RemoveAll", "RemoveRange", "RemoveWhere", "RemoveFirst", "RemoveLast", "TryRemove", "TryTake", "Clear", "Enqueue", "Dequeue",
        "TryDequeue", "Push", "Pop", "TryPop", "Sort", "Reverse", "UnionWith", "ExceptWith", "IntersectWith", "SymmetricExceptWith",
    ];

    /// <summary>Whether a method of .NET changes its receiver or, if it is static, its first argument.</summary>
    public static bool IsChange(IMethodSymbol method) => method.ContainingType.GetFullName() switch
    {
        "System.Array" => method.Name is "Sort" or "Reverse" or "Clear" or "Fill",
        "System.Threading.Tasks.TaskCompletionSource" => method.Name.Contains("Set"),
        "System.Threading.CancellationTokenSource" => method.Name == "Cancel",
        "System.Random" => !method.IsStatic && method.MethodKind == MethodKind.Ordinary,
        "System.Text.StringBuilder" => method.ReturnType.Name == "StringBuilder",
        "System.Text.Json.Nodes.JsonObject" or "System.Text.Json.Nodes.JsonArray" or "System.Collections.Immutable.Builder" =>
            CollectionChanges.Contains(method.Name),
        var type => CollectionChanges.Contains(method.Name)
            && type.StartsWith("System.Collections.", StringComparison.Ordinal)
            && !type.StartsWith("System.Collections.Immutable.", StringComparison.Ordinal),
    };

    /// <summary>Returns the expression whose object a call changes; null if the call is not known to change one.</summary>
    public static IOperation? FindChangedObject(IInvocationOperation call) =>
        IsChange(call.TargetMethod) ? call.Instance ?? call.Arguments.FirstOrDefault()?.Value : null;

    /// <summary>Returns the key that Entity Framework generates for the entity that a call adds; null for any other call.</summary>
    public static IPropertySymbol? FindGeneratedKey(IMethodSymbol method, INamedTypeSymbol entity)
    {
        var addsEntity = method.Name is "Add" or "AddAsync"
            && method.ContainingType.GetFullName() is "Microsoft.EntityFrameworkCore.DbContext" or "Microsoft.EntityFrameworkCore.DbSet";
        return addsEntity
            ? entity.GetSelfAndBaseTypes().SelectMany(type => type.GetMembers()).OfType<IPropertySymbol>().FirstOrDefault(property =>
                (property.Name == "Id" || property.Name == $"{entity.Name}Id") && property.Type.Name is "Int32" or "Int64" or "Guid")
            : null;
    }

    /// <summary>Returns the static member that holds the object which an operation changes.</summary>
    public static ISymbol? FindChangedStatic(IOperation operation) => FindStaticRoot(operation switch
    {
        IInvocationOperation call => FindChangedObject(call),
        IAssignmentOperation assignment => FindContainer(assignment.Target),
        IIncrementOrDecrementOperation increment => FindContainer(increment.Target),
        _ => null,
    });

    private static ISymbol? FindStaticRoot(IOperation? operation) => operation switch
    {
        null => null,
        IMemberReferenceOperation { Member.IsStatic: true } reference => reference.Member.OriginalDefinition,
        _ => FindStaticRoot(FindContainer(operation)),
    };

    private static IOperation? FindContainer(IOperation operation) => operation switch
    {
        IMemberReferenceOperation member => member.Instance,
        IArrayElementReferenceOperation element => element.ArrayReference,
        IConversionOperation conversion => conversion.Operand,
        _ => null,
    };
}
