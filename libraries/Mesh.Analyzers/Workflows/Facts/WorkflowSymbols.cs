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

    public static bool IsWorkflow(this INamedTypeSymbol type) => type.AllInterfaces.Any(part => part.Is(Namespace, "IWorkflowDefinition"));

    /// <summary>Whether a member belongs to the context, or to a target that the context has returned.</summary>
    public static bool IsOfContext(this ISymbol member) => member.ContainingType.IsContext()
        || member.ContainingType.Is(Namespace, "IWorkflowTarget")
        || member.ContainingType.Is(Namespace, "WorkflowTargetExtensions");

    /// <summary>Returns the types that a workflow gets from the container, and can use only in steps.</summary>
    public static IEnumerable<ITypeSymbol> GetInjectedTypes(INamedTypeSymbol workflow) => workflow.InstanceConstructors
        .SelectMany(constructor => constructor.Parameters)
        .Where(parameter => !parameter.IsDeterministic() && parameter.Type.SpecialType == SpecialType.None)
        .Select(parameter => parameter.Type)
        .Where(type => !type.Is("Microsoft.Extensions.Logging", "ILogger") && !type.Is("Mesh", "MeshKey") && !type.Is("Mesh", "IMeshContext"));
}
