using System.Diagnostics.CodeAnalysis;

namespace Mesh.Workflows;

/// <summary>Runs around each attempt of each step on a node, for logging, metrics, tenancy and the mapping of exceptions.</summary>
/// <remarks>Register it with <c>AddStepFilter</c>. Mesh creates one instance, which must be thread-safe.</remarks>
[SuppressMessage("Naming", "CA1716", Justification = "The name next is that of IMeshFilter, and of ASP.NET Core's middleware.")]
public interface IStepFilter
{
    /// <summary>Runs an attempt. An exception counts as one of the step: a refusal fails the step, and any other is retried.</summary>
    /// <remarks>
    /// <para>
    /// A filter cannot replace the step's result or hide its exception. It must await the step once, or throw.
    /// </para>
    /// <para>
    /// If a filter calls <c>next</c> twice, or returns without calling it, the instance is blocked. If a filter throws while the step
    /// is still running, Mesh cancels the step's token, and waits for the step.
    /// </para>
    /// </remarks>
    /// <param name="call">The attempt.</param>
    /// <param name="next">Runs the remaining filters and the step.</param>
    Task InvokeAsync(StepCall call, Func<Task> next);
}

/// <summary>An attempt of a step, as a filter sees it.</summary>
/// <param name="Workflow">The name of the workflow.</param>
/// <param name="Key">The key of the instance.</param>
/// <param name="Name">The name of the step, after the prefixes of the loops around it.</param>
/// <param name="Step">What the step gets, including the dependency injection scope of the attempt.</param>
public sealed record StepCall(string Workflow, string Key, string Name, StepContext Step)
{
    /// <summary>The options of the step.</summary>
    public StepOptions Options { get; init; } = StepOptions.Default;
}
