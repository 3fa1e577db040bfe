using System.Collections.Immutable;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Finds and validates the <see cref="IState{T}"/> parameters of constructors.</summary>
internal static class StateParameters
{
    /// <summary>Whether a parameter's type is an <see cref="IState{T}"/>.</summary>
    public static bool IsState(Type parameter) => parameter.IsGenericType && parameter.GetGenericTypeDefinition() == typeof(IState<>);

    /// <summary>Returns an error for each problem with the state parameters of a class.</summary>
    /// <param name="owner">The class that takes the parameters.</param>
    /// <param name="states">The state type of each parameter.</param>
    /// <param name="json">The JSON options for the state.</param>
    public static IEnumerable<string> Validate(Type owner, ImmutableArray<Type> states, JsonSerializerOptions json)
    {
        if (states.Length > 1)
        {
            yield return $"{TypeNames.Of(owner)} takes {states.Length} IState parameters, but a key has only one state. Combine the states "
                + "into one type.";
        }

        foreach (var error in states.SelectMany(state =>
            new JsonTypeCheck(json, owner.Assembly).ValidateStored(state, "the state").Concat(StateIndexes.Validate(state))))
        {
            yield return $"{TypeNames.Of(owner)}: {error}";
        }
    }
}
