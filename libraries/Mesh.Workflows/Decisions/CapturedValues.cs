using System.Collections;
using System.Runtime.CompilerServices;

namespace Mesh.Workflows;

/// <summary>Compares the data that a step has captured in two executions of one instance. Services are not data.</summary>
internal sealed class CapturedValues
{
    private const int MaxDepth = 16;

    private readonly HashSet<object?> _passed;
    private readonly WorkflowActivator _activator;

    private CapturedValues(WorkflowObject workflow)
    {
        _passed = new(workflow.Dependencies, ReferenceEqualityComparer.Instance);
        _activator = workflow.Activator;
    }

    /// <summary>Returns the name of a variable or a field whose values differ; null if there is none.</summary>
    public static string? FindDifference(StepAttempt live, StepAttempt replayed)
    {
        try
        {
            return new CapturedValues(live.Origin.Workflow).Compare(live.Body.RunAsync, replayed.Body.RunAsync, "a variable", MaxDepth);
        }
        catch (InvalidOperationException) // a running step has changed a collection meanwhile
        {
            return "a collection";
        }
    }

    /// <summary>Other sequences may run code when they are enumerated, or have no order.</summary>
    private static bool IsPlainCollection(object value) =>
        value is Array || (value is IEnumerable && value.GetType() is { Namespace: "System.Collections.Generic", IsNested: false });

    /// <summary>The compiler names the field of a property or a parameter <c>&lt;Name&gt;suffix</c>.</summary>
    private static string GetSourceName(string field) =>
        field.StartsWith('<') ? field[1..field.IndexOf('>', StringComparison.Ordinal)] : field;

    private string? Compare(object? live, object? replayed, string name, int depth)
    {
        if (ReferenceEquals(live, replayed) || depth == 0)
        {
            return null;
        }

        if (live is null || replayed is null)
        {
            // The compiler caches delegates on first use, and a replay skips the finished rounds of a loop.
            return (live ?? replayed) is Delegate ? null : name;
        }

        if (live is string or bool or (ValueType and IFormattable))
        {
            return live.Equals(replayed) ? null : name;
        }

        if (live.GetType() != replayed.GetType() || !_passed.Add(live))
        {
            return null;
        }

        if (live is Delegate lambda)
        {
            return Compare(lambda.Target, ((Delegate)replayed).Target, name, depth);
        }

        if (live is IEnumerable elements && IsPlainCollection(live))
        {
            var (first, second) = (elements.Cast<object?>().ToArray(), ((IEnumerable)replayed).Cast<object?>().ToArray());
            return first.Length != second.Length
                ? name
                : first.Zip(second, (one, other) => Compare(one, other, name, depth - 1)).FirstOrDefault(found => found is not null);
        }

        return live is ValueType || ApplicationObjects.IsTransparent(live.GetType()) ? CompareFields(live, replayed, name, depth) : null;
    }

    private string? CompareFields(object live, object replayed, string name, int depth)
    {
        var isTransparent = ApplicationObjects.IsTransparent(live.GetType());
        if (!isTransparent && live is not ITuple && live.GetType().Name != typeof(KeyValuePair<,>).Name)
        {
            return null;
        }

        foreach (var field in ApplicationObjects.GetFields(live.GetType()).Where(field => !_activator.IsService(field.FieldType)))
        {
            var fieldName = isTransparent ? GetSourceName(field.Name) : name;
            if (Compare(field.GetValue(live), field.GetValue(replayed), fieldName, depth - 1) is { } found)
            {
                return found;
            }
        }

        return null;
    }
}
