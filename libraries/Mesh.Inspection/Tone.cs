using System.Text.Json.Serialization;

namespace Mesh.Inspection;

/// <summary>
/// The meaning of a piece of text beyond its words. The client chooses the style, or none where colour is not wanted, so no
/// output may depend on the tone alone.
/// </summary>
[JsonConverter(typeof(JsonStringEnumConverter<Tone>))]
public enum Tone
{
    /// <summary>No special meaning.</summary>
    Plain,

    /// <summary>The most important text.</summary>
    Strong,

    /// <summary>Secondary text.</summary>
    Faint,

    /// <summary>A good state.</summary>
    Good,

    /// <summary>A state that needs attention.</summary>
    Doubtful,

    /// <summary>A bad state.</summary>
    Bad,
}
