using System.Collections.Immutable;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh.Capabilities;

/// <summary>The <see cref="IState{T}"/> that constructors take.</summary>
internal static class StateParameters
{
    /// <summary>Whether a parameter is one.</summary>
    public static bool IsState(Type parameter) => parameter.IsGenericType && parameter.GetGenericTypeDefinition() == typeof(IState<>);

    /// <summary>Returns what is wrong with the states of a class, a sentence each.</summary>
    /// <param name="taker">The class.</param>
    /// <param name="states">The T of each.</param>
    /// <param name="json">How they are stored.</param>
    public static IEnumerable<string> FaultsOf(Type taker, ImmutableArray<Type> states, JsonSerializerOptions json)
    {
        if (states.Length > 1)
        {
            yield return $"{TypeNames.Of(taker)} takes {states.Length} IState parameters, but a key has only one state. Combine the states "
                + "into one type.";
        }

        foreach (var fault in states.SelectMany(state => new JsonTypeCheck(json, taker.Assembly).FaultsOf(state, "the state").Concat(StateIndexes.Validate(state))))
        {
            yield return $"{TypeNames.Of(taker)}: {fault}";
        }
    }
}
