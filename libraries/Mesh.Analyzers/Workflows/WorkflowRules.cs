using Microsoft.CodeAnalysis;

namespace Mesh.Analyzers;

/// <summary>The diagnostics for workflows. They are errors, because such code blocks instances long after it was deployed.</summary>
internal static class WorkflowRules
{
    public static readonly Rule ChangingValue = new(
        "MESH201", "A workflow uses a value that differs in each replay", "'{0}' can give another value when the workflow is replayed. {1}.");

    public static readonly Rule ForeignScheduling = new(
        "MESH202", "A workflow waits or continues outside its context", "'{0}' takes the workflow out of Mesh's control. {1}.");

    public static readonly Rule InjectedService = new(
        "MESH203",
        "A workflow uses an injected service outside a step",
        "'{0}' is an injected service, so this would run again in each replay. Move it into a step: await context.StepAsync(\"name\", step => ...). "
        + "If its results never change, mark the constructor parameter with [Deterministic].");

    public static readonly Rule ChangeInStep = new(
        "MESH204",
        "A step changes a variable of the workflow",
        "The change to '{0}' is lost, because a replay does not run the step. Return the value instead: var result = await context.StepAsync(...).");

    public static readonly Rule WorkflowObjectInStep = new(
        "MESH205", "A step uses the context or the token of the workflow", "'{0}' belongs to the workflow's method, and does not work inside a step. {1}.");

    public static readonly Rule CaptureInLoop = new(
        "MESH206", "A round of a loop depends on something that earlier rounds can change", "A replay skips the finished rounds, so a round cannot {0}. {1}.");

    public static readonly Rule[] All = [ChangingValue, ForeignScheduling, InjectedService, ChangeInStep, WorkflowObjectInStep, CaptureInLoop];

    /// <summary>One diagnostic, as it is reported at once, and as it is reported at the end of a build.</summary>
    internal sealed class Rule(string id, string title, string message)
    {
        public DiagnosticDescriptor Now { get; } = new(id, title, message, "Usage", DiagnosticSeverity.Error, isEnabledByDefault: true);

        public DiagnosticDescriptor AtEnd { get; } = new(
            id, title, message, "Usage", DiagnosticSeverity.Error, isEnabledByDefault: true, customTags: WellKnownDiagnosticTags.CompilationEnd);
    }
}

/// <summary>A place that breaks a rule.</summary>
internal sealed class Finding(WorkflowRules.Rule rule, IOperation operation, params object[] arguments)
{
    private readonly Location _location = operation.Syntax.GetLocation();

    public Diagnostic ToDiagnostic(bool isAtEnd) => Diagnostic.Create(isAtEnd ? rule.AtEnd : rule.Now, _location, arguments);
}
