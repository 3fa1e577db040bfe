using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>What the rules need to know about a whole project. It is complete at the end of a build. Thread-safe.</summary>
internal sealed class ProjectFacts
{
    private readonly ConcurrentDictionary<ISymbol, bool> _changedStatics = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ITypeSymbol> _services = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ITypeSymbol> _onlyForSteps = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ITypeSymbol> _converted = new(SymbolEqualityComparer.Default);

    /// <param name="code">The project's code.</param>
    /// <param name="workflows">The classes whose constructor parameters are injected services.</param>
    public ProjectFacts(SourceCode code, IReadOnlyList<INamedTypeSymbol> workflows)
    {
        Code = code;
        _onlyForSteps.UnionWith(workflows.SelectMany(WorkflowSymbols.GetInjectedTypes).SelectMany(GetSelfAndWrapped));
        _services.UnionWith(workflows
            .SelectMany(workflow => workflow.InstanceConstructors)
            .SelectMany(constructor => constructor.Parameters)
            .Where(parameter => parameter.Type is { SpecialType: SpecialType.None, IsValueType: false })
            .SelectMany(parameter => GetSelfAndWrapped(parameter.Type)));
    }

    public SourceCode Code { get; }

    /// <summary>Whether the project adds converters to options of the JSON serializer.</summary>
    public bool AddsConverters { get; private set; }

    /// <summary>Whether the project changes which members and derived types the JSON serializer handles.</summary>
    public bool ChangesJsonContracts { get; private set; }

    public bool IsService(ITypeSymbol? type) => type is not null && _services.Contains(type);

    /// <summary>Whether a type is that of an injected service without <c>[Deterministic]</c>.</summary>
    public bool IsOnlyForSteps(ITypeSymbol? type) => type is not null && _onlyForSteps.Contains(type);

    /// <summary>Whether any code changes the object in a static member after its initialization.</summary>
    public bool IsChanged(ISymbol member) => _changedStatics.ContainsKey(member.OriginalDefinition);

    public bool HasConverter(ITypeSymbol type) => _converted.Contains(type.OriginalDefinition);

    /// <summary>Collects the facts while the compiler analyzes the project.</summary>
    public void Register(CompilationStartAnalysisContext start)
    {
        var baseTypes = Code.Types.SelectMany(type => type.GetSelfAndBaseTypes()).ToArray();
        ChangesJsonContracts = baseTypes.Any(type => type.Name == "JsonConverterFactory");
        _converted.UnionWith(baseTypes
            .Where(type => type.Name == "JsonConverter")
            .SelectMany(converter => converter.TypeArguments)
            .Select(type => type.OriginalDefinition));
        start.RegisterOperationAction(
            RecordChange,
            OperationKind.Invocation,
            OperationKind.SimpleAssignment,
            OperationKind.CompoundAssignment,
            OperationKind.Increment,
            OperationKind.Decrement);
        start.RegisterOperationAction(RecordJsonOption, OperationKind.PropertyReference);
    }

    /// <summary>The container also supplies the services inside <c>IEnumerable</c>, <c>Lazy</c> and <c>Func</c>.</summary>
    private static IEnumerable<ITypeSymbol> GetSelfAndWrapped(ITypeSymbol type) =>
        type is INamedTypeSymbol { Name: "IEnumerable" or "Lazy" or "Func" } wrapper
        && wrapper.TypeArguments.LastOrDefault() is { TypeKind: TypeKind.Interface } service
            ? [type, service]
            : [type];

    private void RecordChange(OperationAnalysisContext context)
    {
        if (context.ContainingSymbol is IMethodSymbol { MethodKind: not MethodKind.StaticConstructor }
            && Changes.FindChangedStatic(context.Operation) is { } member)
        {
            _changedStatics[member] = true;
        }
    }

    private void RecordJsonOption(OperationAnalysisContext context)
    {
        var property = ((IPropertyReferenceOperation)context.Operation).Property;
        if (property.ContainingType.Name is not ("JsonSerializerOptions" or "JsonTypeInfo" or "DefaultJsonTypeInfoResolver"))
        {
            return;
        }

        if (property.Name == "Converters")
        {
            AddsConverters = true;
        }
        else if (property.Name is "IncludeFields" or "PreferredObjectCreationHandling" or "PolymorphismOptions" or "Modifiers"
            or "Properties" or "InferClosedTypePolymorphism")
        {
            ChangesJsonContracts = true;
        }
    }
}
