using System.Globalization;

namespace Mesh.Storage;

/// <summary>
/// The message or reminder whose method made a call, directly or through other calls. The call can be repeated for as long as the message
/// or reminder exists.
/// </summary>
/// <param name="Message">The number of the message; null for a reminder.</param>
/// <param name="Id">The id of the message or reminder; null for a message without an id.</param>
internal readonly record struct CallOrigin(long? Message, Guid? Id)
{
    /// <summary>Parses the result of <see cref="ToString"/>. Returns null for any other text.</summary>
    public static CallOrigin? Parse(string? text)
    {
        var parts = text?.Split('.');
        return parts is not [var number, var name] || (name.Length > 0 && !Guid.TryParseExact(name, "N", out _)) ? null
            : name.Length > 0 && number.Length == 0 ? new(null, Guid.ParseExact(name, "N"))
            : long.TryParse(number, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var message)
                ? new(message, name.Length == 0 ? null : Guid.ParseExact(name, "N"))
            : null;
    }

    /// <summary>Returns at most 49 characters, without spaces or colons.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Message:x}.{Id:N}");
}
