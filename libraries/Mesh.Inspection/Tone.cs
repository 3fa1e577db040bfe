using System.Text.Json.Serialization;

namespace Mesh.Inspection;

/// <summary>
/// Specifies the emphasis or severity of a piece of text. The client chooses the style, and applies no style when color is disabled. Output
/// must therefore be understandable without its tone.
/// </summary>
[JsonConverter(typeof(JsonStringEnumConverter<Tone>))]
public enum Tone
{
    /// <summary>Text without emphasis.</summary>
    Plain,

    /// <summary>The most important text.</summary>
    Strong,

    /// <summary>Secondary text.</summary>
    Faint,

    /// <summary>Text that reports a healthy state.</summary>
    Good,

    /// <summary>Text that reports a state that needs attention.</summary>
    Doubtful,

    /// <summary>Text that reports an error or an unhealthy state.</summary>
    Bad,
}
