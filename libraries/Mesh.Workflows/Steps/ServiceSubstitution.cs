using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Mesh.Workflows;

/// <summary>Replaces the services that a step has captured with those of its attempt. Use it once.</summary>
/// <remarks>
/// The technique is path copying: only the closures and objects through which the step reaches a replaced service are copied. The
/// originals, and all data that the method has computed, stay as they are.
/// </remarks>
internal sealed class ServiceSubstitution
{
    private readonly Dictionary<object, object?> _replacements = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<object> _fresh = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<object> _shared = new(ReferenceEqualityComparer.Instance);
    private readonly Func<Type, bool> _belongsToScope;

    /// <param name="captured">The dependencies of the object that runs the method.</param>
    /// <param name="fresh">The same dependencies from the attempt's scope.</param>
    /// <param name="belongsToScope">Whether the container has a type as a scoped or transient service.</param>
    public ServiceSubstitution(IReadOnlyList<object?> captured, IReadOnlyList<object?> fresh, Func<Type, bool> belongsToScope)
    {
        _belongsToScope = belongsToScope;
        AddDependencies(captured, fresh);
    }

    /// <summary>Also replaces what the workflow's constructor has obtained from its dependencies.</summary>
    /// <param name="constructed">The fields of the object that runs the method, from before the method could assign them.</param>
    /// <param name="fresh">An object that the same constructor has created from the attempt's dependencies.</param>
    public void AddDerivedServices(IReadOnlyList<ConstructedField> constructed, object fresh)
    {
        foreach (var (field, before, parts) in constructed)
        {
            if (field.GetValue(fresh) is not { } after || ReferenceEquals(before, after) || before.GetType() != after.GetType()
                || _replacements.ContainsKey(before) || _shared.Contains(before))
            {
                continue;
            }

            if (_belongsToScope(field.FieldType) && before is not IEnumerable) // a collection may hold the method's data
            {
                _replacements[before] = after;
            }
            else if (ApplicationObjects.IsTransparent(before.GetType()))
            {
                AddDerivedServices(parts, after);
            }
            else if (GetElements(after).Prepend(after).Any(part => RefersToFreshService(part, ApplicationObjects.MaxDepth))
                && HaveCorrespondingElements(before, after))
            {
                _replacements[before] = after;
            }
        }
    }

    [SuppressMessage(
        "Usage", "CA1816", Justification = "A copy shares its resources with the original, so only the original is finalized.")]
    public T Apply<T>(T body)
        where T : Delegate
    {
        // All copies exist before their fields are set, because a closure can hold a lambda that refers to it.
        var holders = FindHolders(body);
        var copies = new List<object>();
        foreach (var holder in holders.Where(holder => holder is not Delegate))
        {
            copies.Add(ApplicationObjects.MemberwiseClone(holder));
            GC.SuppressFinalize(copies[^1]);
            _replacements[holder] = copies[^1];
        }

        copies.ForEach(ReplaceFields);
        return (T)Replace(body)!;

        void ReplaceFields(object copy)
        {
            foreach (var field in ApplicationObjects.GetFields(copy.GetType()))
            {
                if (!field.FieldType.IsValueType)
                {
                    field.SetValue(copy, Replace(field.GetValue(copy)));
                }
                else if (IsComposite(field.FieldType))
                {
                    var boxed = field.GetValue(copy)!;
                    ReplaceFields(boxed);
                    field.SetValue(copy, boxed);
                }
            }
        }

        object? Replace(object? value)
        {
            if (value is null)
            {
                return null;
            }

            if (_replacements.TryGetValue(value, out var replacement))
            {
                return replacement;
            }

            return value is Delegate lambda && holders.Contains(lambda)
                ? lambda.Method.CreateDelegate(lambda.GetType(), Replace(lambda.Target))
                : value;
        }
    }

    private static IEnumerable<object> GetReferences(object value) => value switch
    {
        Delegate lambda => lambda is { HasSingleTarget: true, Target: { } target } ? [target] : [],
        object?[] array => array.OfType<object>(),
        _ => ApplicationObjects.GetFields(value.GetType()).SelectMany(field => GetReferences(value, field)),
    };

    private static IEnumerable<object> GetReferences(object owner, FieldInfo field)
    {
        if (field.FieldType.IsValueType)
        {
            return IsComposite(field.FieldType) ? GetReferences(field.GetValue(owner)!) : [];
        }

        return field.GetValue(owner) is { } reference ? [reference] : [];
    }

    /// <summary>Whether a value type is a tuple or one of the application's structs. Its fields count as fields of its owner.</summary>
    private static bool IsComposite(Type type) => ApplicationObjects.IsTransparent(type) || type.IsAssignableTo(typeof(ITuple));

    /// <summary>Returns the elements of a collection, or the values of a dictionary.</summary>
    private static IEnumerable<object> GetElements(object value) =>
        ((value as IDictionary)?.Values ?? value as ICollection)?.OfType<object>() ?? [];

    private void AddDependencies(IReadOnlyList<object?> captured, IReadOnlyList<object?> fresh)
    {
        foreach (var (before, after) in captured.Zip(fresh))
        {
            if (before is null || after is null)
            {
                continue;
            }

            if (ReferenceEquals(before, after))
            {
                _shared.Add(before);
                continue;
            }

            _replacements[before] = after;
            _fresh.Add(after);
            if (before is object[] services && after is object[] freshServices && services.Length == freshServices.Length)
            {
                AddDependencies(services, freshServices); // the container supplies an IEnumerable<T> as an array
            }
        }
    }

    /// <summary>False if the method has added, removed or reordered services, which the fresh collection would undo.</summary>
    private bool HaveCorrespondingElements(object before, object after)
    {
        var (elements, freshElements) = (GetElements(before).ToArray(), GetElements(after).ToArray());
        return elements.Length == freshElements.Length && elements.Zip(freshElements).All(pair =>
            !_replacements.TryGetValue(pair.First, out var replacement) || ReferenceEquals(replacement, pair.Second));
    }

    private bool RefersToFreshService(object value, int depth) => _fresh.Contains(value)
        || (depth > 0 && !_shared.Contains(value) && GetReferences(value).Any(reference => RefersToFreshService(reference, depth - 1)));

    /// <summary>Returns the objects and delegates on all paths from a step to a replaced service.</summary>
    private HashSet<object> FindHolders(Delegate body)
    {
        var referrers = new Dictionary<object, List<object>>(ReferenceEqualityComparer.Instance) { [body] = [] };
        var unread = new Queue<(object Value, int Depth)>([(body, 0)]);
        while (unread.TryDequeue(out var next))
        {
            foreach (var reference in GetReferences(next.Value))
            {
                if (referrers.TryGetValue(reference, out var known))
                {
                    known.Add(next.Value);
                    continue;
                }

                referrers[reference] = [next.Value];
                if (_replacements.ContainsKey(reference) || _shared.Contains(reference))
                {
                    continue;
                }

                if (reference is Delegate || ApplicationObjects.IsClosure(reference.GetType()))
                {
                    unread.Enqueue((reference, next.Depth));
                }
                else if (next.Depth < ApplicationObjects.MaxDepth && ApplicationObjects.IsTransparent(reference.GetType()))
                {
                    unread.Enqueue((reference, next.Depth + 1));
                }
            }
        }

        var holders = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var reached = new Stack<object>(_replacements.Keys.Where(referrers.ContainsKey));
        while (reached.TryPop(out var value))
        {
            foreach (var referrer in referrers[value].Where(holders.Add))
            {
                reached.Push(referrer);
            }
        }

        return holders;
    }
}
