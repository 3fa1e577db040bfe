using Microsoft.CodeAnalysis;

namespace Mesh.Analyzers;

/// <summary>Recognizes the parts of workflows.</summary>
internal static class WorkflowSymbols
{
    private const string Namespace = "Mesh.Workflows";

    public static bool IsContext(this ITypeSymbol? type) => type.Is(Namespace, "IWorkflowContext");

    /// <summary>Whether a method, a local function or a lambda is the code of a step.</summary>
    public static bool IsStep(this IMethodSymbol method) => method.Parameters.Any(parameter => parameter.Type.Is(Namespace, "StepContext"));

    /// <summary>Whether a method, a local function or a lambda is replayed, no matter who calls it.</summary>
    public static bool IsWorkflowCode(this IMethodSymbol method) => !method.IsStep() && method.Parameters.Any(parameter => parameter.Type.IsContext());

    public static bool IsDeterministic(this ISymbol? symbol) =>
        symbol?.GetAttributes().Any(attribute => attribute.AttributeClass.Is(Namespace, "DeterministicAttribute")) == true;

    /// <summary>Returns the workflow classes of a project.</summary>
    public static IEnumerable<INamedTypeSymbol> FindWorkflows(INamespaceOrTypeSymbol container) => container.GetMembers()
        .OfType<INamespaceOrTypeSymbol>()
        .SelectMany(member => member is INamedTypeSymbol type && type.AllInterfaces.Any(part => part.Is(Namespace, "IWorkflowDefinition"))
            ? FindWorkflows(member).Prepend(type)
            : FindWorkflows(member));

    /// <summary>Returns the types that a workflow gets from the container, and can use only in steps.</summary>
    public static IEnumerable<ITypeSymbol> GetInjectedTypes(INamedTypeSymbol workflow) => workflow.InstanceConstructors
        .SelectMany(constructor => constructor.Parameters)
        .Where(parameter => !parameter.IsDeterministic() && parameter.Type.SpecialType == SpecialType.None)
        .Select(parameter => parameter.Type)
        .Where(type => !type.Is("Microsoft.Extensions.Logging", "ILogger") && !type.Is("Mesh", "MeshKey") && !type.Is("Mesh", "IMeshContext"));
}
