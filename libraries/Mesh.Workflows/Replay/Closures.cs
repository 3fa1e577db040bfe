using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Mesh.Workflows;

/// <summary>
/// Copies the variables that a lambda has captured. A step runs later, when a <c>for</c> loop has already changed its counter.
/// </summary>
/// <remarks>
/// The copy is shallow: objects that the variables refer to stay shared. Only lambdas and deferred LINQ queries are followed, because they
/// read variables when the step runs them.
/// </remarks>
internal static class Closures
{
    private static readonly ConcurrentDictionary<Type, FieldInfo[]?> NestedFields = new();

    public static T Copy<T>(T lambda)
        where T : Delegate => (T)Copy(lambda, copies: null)!;

    private static object? Copy(object? value, Dictionary<object, object>? copies)
    {
        if (value is Delegate lambda)
        {
            return lambda is { HasSingleTarget: true, Target: { } target and not Delegate } && Copy(target, copies) is var copy
                && copy != target
                ? lambda.Method.CreateDelegate(lambda.GetType(), copy)
                : lambda;
        }

        if (value is null || NestedFields.GetOrAdd(value.GetType(), FindNestedFields) is not { } fields)
        {
            return value;
        }

        if (copies?.GetValueOrDefault(value) is { } known) // a closure can hold a lambda that refers to it
        {
            return known;
        }

        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack()) // a loop can build a query of any length
        {
            return value;
        }

        var closure = ApplicationObjects.MemberwiseClone(value);
        foreach (var field in fields)
        {
            (copies ??= new(ReferenceEqualityComparer.Instance))[value] = closure;
            field.SetValue(closure, Copy(field.GetValue(value), copies));
        }

        return closure;
    }

    /// <summary>
    /// Returns the fields that lead to the variables of outer scopes, of wrapped lambdas and of queries; null if the type is neither a
    /// closure nor a query.
    /// </summary>
    private static FieldInfo[]? FindNestedFields(Type type) => ApplicationObjects.IsClosure(type) || IsQuery(type)
        ? [.. ApplicationObjects.GetFields(type).Where(field => LeadsToVariables(field.FieldType))]
        : null;

    private static bool IsQuery(Type type) =>
        type.Assembly == typeof(Enumerable).Assembly && type.Name.Contains("Iterator", StringComparison.Ordinal);

    private static bool LeadsToVariables(Type type) => ApplicationObjects.IsClosure(type)
        || type.IsAssignableTo(typeof(Delegate))
        || IsQuery(type)
        || (type.IsInterface && type.IsAssignableTo(typeof(IEnumerable)));
}
