using Microsoft.CodeAnalysis;

namespace Mesh.Analyzers;

/// <summary>The diagnostics for workflows.</summary>
/// <remarks>
/// MESH201 to MESH206 are errors, because such code blocks instances long after it was deployed. What they report must not grow, or an
/// upgrade would break builds. Each has a warning, MESH211 to MESH216, for further occurrences of the same mistake.
/// </remarks>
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

    public static readonly Rule FurtherChangingValue = ChangingValue.CreateWarning("MESH211");
    public static readonly Rule FurtherForeignScheduling = ForeignScheduling.CreateWarning("MESH212");
    public static readonly Rule FurtherInjectedService = InjectedService.CreateWarning("MESH213");
    public static readonly Rule FurtherChangeInStep = ChangeInStep.CreateWarning("MESH214");
    public static readonly Rule FurtherWorkflowObjectInStep = WorkflowObjectInStep.CreateWarning("MESH215");
    public static readonly Rule FurtherCaptureInLoop = CaptureInLoop.CreateWarning("MESH216");

    public static readonly Rule HashOrder = new(
        "MESH217",
        "A workflow depends on hash codes",
        "{0} differs between processes, so a replay can take another path. {1}.",
        DiagnosticSeverity.Warning);

    public static readonly Rule MachineSetting = new(
        "MESH218",
        "A workflow depends on the time zone or the culture of its machine",
        "{0} uses the {1} of the machine, so another node can get another result. {2}.",
        DiagnosticSeverity.Warning);

    public static readonly Rule ChangeDuringStep = new(
        "MESH219",
        "A workflow changes an object that a running step reads",
        "'{0}' is changed while a step that reads it may not have run yet. Await the step first, or give it a copy that is made before "
        + "the step, as in: var items = batch.ToArray().",
        DiagnosticSeverity.Warning);

    public static readonly Rule SwallowedCancellation = new(
        "MESH220",
        "A loop of a workflow catches its cancellation",
        "This block also catches the cancellation of the instance, after which the loop repeats without waiting. Catch only "
        + "MeshException, or add: when (exception is not OperationCanceledException).",
        DiagnosticSeverity.Warning);

    public static readonly Rule UnstorableType = new(
        "MESH221",
        "A workflow records a type that cannot be stored",
        "The {0} cannot be stored, which blocks the instance: {1}.",
        DiagnosticSeverity.Warning);

    public static readonly Rule UnreachableCatch = new(
        "MESH222",
        "A workflow catches an exception that a step cannot pass on",
        "This block never catches the {0} of a step, because a failed operation throws a plain MeshException. Catch MeshException, or "
        + "catch {0} inside the step and throw MeshException.Refused with your own code.",
        DiagnosticSeverity.Warning);

    public static readonly Rule AsyncVoid = new(
        "MESH223",
        "A workflow starts operations in an async void function",
        "The workflow cannot await this async void function, so the instance can end before the function has finished. Return a Task "
        + "and await it, for example with Task.WhenAll and Select instead of ForEach.",
        DiagnosticSeverity.Warning);

    // MESH224 is retired. Projects may still suppress that ID, so no other rule may use it.
    public static readonly Rule LostComparer = new(
        "MESH225",
        "A workflow relies on a comparer that is not stored",
        "This comparer is lost when the collection is stored as the result of a step or the state of a loop. Store the items, and "
        + "create the collection with its comparer afterward.",
        DiagnosticSeverity.Warning);

    public static readonly Rule RepeatedMeasurement = new(
        "MESH226",
        "A workflow records a metric outside a step",
        "'{0}' records its measurement again in each replay. Move it into a step.",
        DiagnosticSeverity.Warning);

    public static readonly Rule EndlessWait = new(
        "MESH227",
        "A wait of a workflow can become infinite",
        "If the deadline has passed by one millisecond, '{0}' equals Timeout.InfiniteTimeSpan, and the wait never ends. Use "
        + "SleepUntilAsync, or compare the deadline with context.Now first.",
        DiagnosticSeverity.Warning);

    public static readonly Rule LostIdentity = new(
        "MESH228",
        "A workflow compares the result of a step by reference",
        "'{0}' does not find the result of a step, because that result is a copy and its class is compared by reference. Search by an "
        + "ID, or use a record.",
        DiagnosticSeverity.Warning);

    public static readonly Rule ChangeBeforeRetry = new(
        "MESH229",
        "A retry of a step sees the changes of the failed attempt",
        "All attempts of this step share '{0}', so a retry continues with what the failed attempt has left. Create the object inside "
        + "the step, or reset it at the start of the step.",
        DiagnosticSeverity.Warning);

    public static readonly Rule DroppedTask = new(
        "MESH230",
        "A step does not await the work that it starts",
        "The step does not await the work that '{0}' starts, so the step succeeds even if that work fails. Await or return each task.",
        DiagnosticSeverity.Warning);

    /// <remarks>A suggestion, because such a program is right if no later signal is meant for other code.</remarks>
    public static readonly Rule OpenLoser = new(
        "MESH231",
        "A receive keeps waiting after it has lost Task.WhenAny",
        "A receive that loses this Task.WhenAny keeps waiting, and can take a signal that no code reads. Use context.RaceAsync, or "
        + "ReceiveAsync with a timeout.",
        DiagnosticSeverity.Info);

    public static readonly Rule[] Errors =
        [ChangingValue, ForeignScheduling, InjectedService, ChangeInStep, WorkflowObjectInStep, CaptureInLoop];

    public static readonly Rule[] Warnings =
    [
        FurtherChangingValue, FurtherForeignScheduling, FurtherInjectedService, FurtherChangeInStep, FurtherWorkflowObjectInStep,
        FurtherCaptureInLoop, HashOrder, MachineSetting, ChangeDuringStep, SwallowedCancellation, UnstorableType, UnreachableCatch,
        AsyncVoid, LostComparer, RepeatedMeasurement, EndlessWait, LostIdentity, ChangeBeforeRetry, DroppedTask,
    ];

    /// <summary>One diagnostic, as it is reported at once, and as it is reported at the end of a build.</summary>
    internal sealed class Rule(string id, string title, string message, DiagnosticSeverity severity = DiagnosticSeverity.Error)
    {
        public DiagnosticDescriptor Now { get; } = new(id, title, message, "Usage", severity, isEnabledByDefault: true);

        public DiagnosticDescriptor AtEnd { get; } = new(
            id, title, message, "Usage", severity, isEnabledByDefault: true, customTags: WellKnownDiagnosticTags.CompilationEnd);

        public Rule CreateWarning(string warningId) => new(warningId, title, message, DiagnosticSeverity.Warning);
    }
}

/// <summary>A place that breaks a rule.</summary>
internal sealed class Finding(WorkflowRules.Rule rule, Location location, params object[] arguments)
{
    public Finding(WorkflowRules.Rule rule, IOperation operation, params object[] arguments)
        : this(rule, operation.Syntax.GetLocation(), arguments)
    {
    }

    public WorkflowRules.Rule Rule => rule;

    public Location Location => location;

    /// <summary>Returns the same finding under a rule that has the same message.</summary>
    public Finding WithRule(WorkflowRules.Rule other) => new(other, location, arguments);

    public Diagnostic ToDiagnostic(bool isAtEnd) => Diagnostic.Create(isAtEnd ? rule.AtEnd : rule.Now, location, arguments);
}
