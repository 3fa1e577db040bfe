using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>
/// State with a <see cref="QueryView"/>. The view stays JSON, so that the state is readable whatever the view's type becomes.
/// </summary>
internal interface IStateWithView
{
    /// <summary>Null if no view is set.</summary>
    string? GetViewJson();
}

/// <inheritdoc/>
/// <typeparam name="TView">The type whose indexed members become indexes of the state.</typeparam>
internal interface IStateWithView<TView> : IStateWithView;

/// <summary>Reads the views of one state type for its indexes. Thread-safe.</summary>
internal sealed class ViewReader(Type view, JsonSerializerOptions json)
{
    /// <summary>Caches the last view, because the indexed members of one state are read consecutively.</summary>
    private volatile Tuple<string, object?>? _last;

    /// <summary>Returns the type of a state's view; null if it has none.</summary>
    public static Type? FindType(Type state) => state.GetInterfaces()
        .FirstOrDefault(part => part.IsGenericType && part.GetGenericTypeDefinition() == typeof(IStateWithView<>))?.GenericTypeArguments[0];

    /// <summary>Returns null if no view is set. Constructors and converters may throw anything.</summary>
    public object? Read(object state)
    {
        if (((IStateWithView)state).GetViewJson() is not { } text)
        {
            return null;
        }

        var last = _last;
        if (last is null || !ReferenceEquals(last.Item1, text))
        {
            _last = last = new(text, JsonSerializer.Deserialize(text, json.GetTypeInfo(view)));
        }

        return last.Item2;
    }
}
