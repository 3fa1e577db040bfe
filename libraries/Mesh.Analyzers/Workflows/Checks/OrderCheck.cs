using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Follows sequences whose order differs between processes, and reports the code that depends on that order.</summary>
internal sealed class OrderCheck(Action<Finding> report)
{
    private const string SortFirst = "Sort the items first, for example with OrderBy(pair => pair.Key, StringComparer.Ordinal), or use a "
        + "sorted collection";

    private static readonly ImmutableHashSet<string> HashCollections =
    [
        "ImmutableDictionary", "IImmutableDictionary", "ImmutableHashSet", "IImmutableSet", "FrozenDictionary", "FrozenSet",
        "ConcurrentDictionary", "ConcurrentBag", "Hashtable",
    ];

    private static readonly ImmutableHashSet<string> DependOnOrder =
    [
        "First", "FirstOrDefault", "Last", "LastOrDefault", "ElementAt", "ElementAtOrDefault", "Take", "TakeLast", "TakeWhile", "Skip",
        "SkipLast", "SkipWhile", "Index", "Zip", "Chunk", "SequenceEqual", "DistinctBy", "IndexOf", "FindIndex", "Find", "GetRange",
        "GetEnumerator", "Dequeue", "TryDequeue", "Pop", "TryPop", "Peek", "TryPeek", "TryTake",
    ];

    /// <summary>Marks a value by its type. A sequence keeps the mark when it is converted or copied.</summary>
    public static void MarkByType(Value value, ITypeSymbol? type)
    {
        var collection = (type?.Name == "Builder" ? type.ContainingType : type) as INamedTypeSymbol;
        if (collection is not null
            && HashCollections.Contains(collection.Name)
            && collection.GetFullName().StartsWith("System.Collections.", StringComparison.Ordinal)
            && (collection.Name == "ConcurrentBag" || !HasStableHashCode(collection.TypeArguments.FirstOrDefault())))
        {
            value.HashOrder = collection.Name;
        }
    }

    public void Check(MemberUse use)
    {
        if (use.Type == "System.HashCode" ? use.Member.Name is "Combine" or "ToHashCode" : IsUnstableHashCode(use))
        {
            report(new(WorkflowRules.HashOrder, use.Operation, use.DisplayName, "Compute a stable hash, such as XxHash32 or SHA256"));
        }
        else if (IsSort(use))
        {
            var sorted = Changes.IsChange((IMethodSymbol)use.Member) ? use.Subject! : use.Result;
            sorted.HashOrder = null;
            sorted.CultureOrder = SortsTextByCulture(use) ? use.Operation : null;
        }
        else if (DependsOnOrder(use) && !use.Operation.GetAncestors().Any(IsMessage))
        {
            foreach (var input in use.Inputs)
            {
                ReportOrder(input, use.Operation);
            }
        }
        else if (use.Member.Name is "AddRange" or "UnionWith" && use.Arguments.Count == 1 && Changes.IsChange((IMethodSymbol)use.Member))
        {
            use.Subject!.TakeOrderFrom(use.Arguments[0]);
        }
        else if (KeepsOrder(use))
        {
            var isFilter = use.Member.Name is "Except" or "ExceptBy" or "Intersect" or "IntersectBy" or "Join";
            foreach (var input in isFilter ? use.Inputs.Take(1) : use.Inputs)
            {
                use.Result.TakeOrderFrom(input);
            }
        }
    }

    /// <summary>A loop that only adds up numbers, or fills another collection, has the same effect in any order.</summary>
    public void CheckLoop(IForEachLoopOperation loop, Value sequence, bool startsOperations)
    {
        if (sequence.HashOrder is null)
        {
            return; // with names that do not depend on the position, another culture can at most block the instance
        }

        var dependsOnOrder = startsOperations || loop.Body.Descendants().Any(operation => operation switch
        {
            IBranchOperation { BranchKind: BranchKind.Break } branch =>
                SymbolEqualityComparer.Default.Equals(branch.Target, loop.ExitLabel),
            IReturnOperation { ReturnedValue.ConstantValue.HasValue: false } exit => !IsInNestedFunction(exit, loop),
            ICompoundAssignmentOperation assignment => assignment.Type?.SpecialType == SpecialType.System_String,
            IInvocationOperation call => call.TargetMethod.ContainingType.Is("System.Text", "StringBuilder"),
            _ => false,
        });
        if (dependsOnOrder)
        {
            ReportOrder(sequence, loop.Collection);
        }
    }

    public void ReportOrder(Value sequence, IOperation operation)
    {
        if (sequence.HashOrder is { } collection)
        {
            report(new(WorkflowRules.HashOrder, operation, $"The order of {collection}", SortFirst));
        }
        else if (sequence.CultureOrder is IInvocationOperation sort)
        {
            report(new(WorkflowRules.MachineSetting, sort, sort.TargetMethod.Name, "culture", "Pass StringComparer.Ordinal"));
        }
    }

    /// <summary>The text of a log line or an exception decides nothing.</summary>
    private static bool IsMessage(IOperation operation) => operation is IThrowOperation
        || (operation is IInvocationOperation call && call.TargetMethod.Parameters.Any(parameter => parameter.Type.Name == "ILogger"));

    private static bool IsInNestedFunction(IOperation operation, IOperation outer) =>
        operation.GetAncestors().TakeWhile(ancestor => ancestor != outer).Any(ancestor => ancestor.GetFunction() is not null);

    private static bool HasStableHashCode(ITypeSymbol? type) => type is not null
        && (type.TypeKind == TypeKind.Enum
            || type.SpecialType is >= SpecialType.System_Boolean and <= SpecialType.System_Double
            || type.GetFullName() is "System.Guid" or "System.DateTime" or "System.DateOnly" or "System.TimeSpan");

    private static bool IsUnstableHashCode(MemberUse use) =>
        use.Member.Name == "GetHashCode" && !HasStableHashCode(use.SubjectExpression?.Type);

    private static bool IsSort(MemberUse use) => use is { Member: IMethodSymbol, Subject: not null }
        && use.Type.StartsWith("System.", StringComparison.Ordinal)
        && use.Member.Name is "Sort" or "Order" or "OrderDescending" or "OrderBy" or "OrderByDescending";

    private static bool SortsTextByCulture(MemberUse use)
    {
        var key = ((IMethodSymbol)use.Member).TypeArguments.LastOrDefault() ?? use.Member.ContainingType.TypeArguments.FirstOrDefault();
        return key?.SpecialType == SpecialType.System_String && !use.Takes("IComparer") && !use.Takes("Comparison");
    }

    private static bool DependsOnOrder(MemberUse use) => use.Member switch
    {
        IPropertySymbol { IsIndexer: true } indexer => IsList(indexer.ContainingType),
        { Name: "Join" or "Concat" } when use.Type == "System.String" => true,
        { Name: "Aggregate" } => use.Operation.Type?.SpecialType == SpecialType.System_String,
        { Name: "Select" or "SelectMany" or "Where" } =>
            use.Parameters.Count > 1 && use.Parameters[1].Type is INamedTypeSymbol { TypeArguments.Length: 3 }, // the lambda takes an index
        _ => DependOnOrder.Contains(use.Member.Name) && use.Type.StartsWith("System.", StringComparison.Ordinal),
    };

    private static bool IsList(INamedTypeSymbol type) =>
        type.AllInterfaces.Prepend(type).Any(part => part.Name is "IList" or "IReadOnlyList");

    private static bool KeepsOrder(MemberUse use)
    {
        if (use.Type == "System.Threading.Tasks.Task")
        {
            return use.Member.Name is "WhenAll" or "FromResult";
        }

        var isElement = use.Member is IPropertySymbol { IsIndexer: true }
            || use.Member.Name is "GetValueOrDefault" or "Single" or "GetOrAdd";
        return !isElement
            && use.Type.StartsWith("System.", StringComparison.Ordinal)
            && use.Operation.Type is { SpecialType: not SpecialType.System_String } type
            && !type.Name.Contains("Sorted")
            && (type.Name == "IEnumerable" || type.AllInterfaces.Any(part => part.Name == "IEnumerable"));
    }
}
