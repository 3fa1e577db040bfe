using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Finds comparisons that rely on what JSON does not store: the comparer of a collection, or the identity of an object.</summary>
internal sealed class ComparerCheck(Action<Finding> report)
{
    private readonly List<(Value Collection, IOperation Comparer, bool IsSorted)> _created = [];
    private readonly List<(Value Copy, IOperation Comparer)> _lost = [];

    public void Check(MemberUse use)
    {
        CheckIdentity(use);
        var type = use.Operation.Type;
        if (IsKeyed(type) && (use.FindArgument("IEqualityComparer") ?? use.FindArgument("IComparer")) is { } comparer
            && !IsDefault(comparer, type!))
        {
            _created.Add((use.Result, comparer, IsSorted(type!)));
        }
        else if (IsLookup(use.Member) && IsKeyed(use.SubjectExpression?.Type) && use.Subject is { } collection)
        {
            foreach (var (_, lost) in _lost.Where(entry => collection.IsWithin(entry.Copy)))
            {
                report(new(WorkflowRules.LostComparer, lost));
            }
        }
    }

    /// <summary>Records that a value is stored.</summary>
    /// <param name="value">The result of a step, or the state of a loop.</param>
    /// <param name="copy">The value that the method gets; null if the walker cannot tell how that value is used.</param>
    public void Store(Value value, Value? copy)
    {
        foreach (var (_, comparer, isSorted) in _created.Where(entry => entry.Collection.IsWithin(value)))
        {
            if (isSorted || copy is null)
            {
                report(new(WorkflowRules.LostComparer, comparer));
            }
            else
            {
                _lost.Add((copy, comparer));
            }
        }
    }

    /// <summary>A step that picks an element returns a copy, which the collection does not contain.</summary>
    private void CheckIdentity(MemberUse use)
    {
        if (use.Arguments.Count == 0 || use.Arguments[use.Arguments.Count - 1] is not { CopiedFrom: { } step } copy
            || use.Subject is not { } collection || collection == copy || !use.Type.StartsWith("System.", StringComparison.Ordinal))
        {
            return;
        }

        if (use.Member.Name is "Add" or "Insert")
        {
            copy.CopiedFrom = null;
        }
        else if (use.Member.Name is "Remove" or "Contains" or "IndexOf"
            && IsComparedByReference(use.Parameters[use.Parameters.Count - 1].Type)
            && !_created.Any(entry => entry.Collection == collection)
            && (step.ReadObjects.Contains(collection) || step.ReadSlots.Contains(collection.Elements)))
        {
            report(new(WorkflowRules.LostIdentity, use.Operation, use.DisplayName));
        }
    }

    private static bool IsComparedByReference(ITypeSymbol type) => type is INamedTypeSymbol { TypeKind: TypeKind.Class } named
        && named.GetSelfAndBaseTypes().All(part => part.SpecialType == SpecialType.System_Object || part.GetMembers("Equals").IsEmpty);

    private static bool IsKeyed(ITypeSymbol? type) => type is not null
        && (type.Name.Contains("Dictionary") || type.Name.EndsWith("Set", StringComparison.Ordinal) || type.Name == "SortedList")
        && type.GetFullName().StartsWith("System.Collections.", StringComparison.Ordinal);

    private static bool IsSorted(ITypeSymbol type) => type.Name.Contains("Sorted");

    private static bool IsLookup(ISymbol member) => member is IPropertySymbol { IsIndexer: true }
        || member.Name is "Contains" or "ContainsKey" or "TryGetValue" or "GetValueOrDefault" or "Add" or "TryAdd" or "Remove"
            or "Overlaps" or "SetEquals" or "IsSubsetOf" or "IsSupersetOf" or "UnionWith" or "ExceptWith" or "IntersectWith";

    /// <summary>By default, strings are compared ordinally, but they are sorted by the culture.</summary>
    private static bool IsDefault(IOperation comparer, ITypeSymbol collection) => comparer.SkipConversions() switch
    {
        IPropertyReferenceOperation { Property.Name: "Ordinal" } => !IsSorted(collection),
        IPropertyReferenceOperation { Property.Name: "Default" } or IDefaultValueOperation or { ConstantValue.HasValue: true } => true,
        _ => false,
    };
}
