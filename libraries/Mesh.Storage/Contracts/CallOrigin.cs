using System.Globalization;

namespace Mesh.Storage;

/// <summary>
/// The message or the reminder whose method has made a call, maybe through others. While it exists, the call may be repeated.
/// </summary>
/// <param name="Message">The number of the message; null for a reminder.</param>
/// <param name="Id">Its id; null for a message that has none.</param>
internal readonly record struct CallOrigin(long? Message, Guid? Id)
{
    /// <summary>Reads what <see cref="ToString"/> has written; null for anything else.</summary>
    public static CallOrigin? Parse(string? text)
    {
        var parts = text?.Split('.');
        return parts is not [var number, var name] || (name.Length > 0 && !Guid.TryParseExact(name, "N", out _)) ? null
            : name.Length > 0 && number.Length == 0 ? new(null, Guid.ParseExact(name, "N"))
            : long.TryParse(number, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var message)
                ? new(message, name.Length == 0 ? null : Guid.ParseExact(name, "N"))
            : null;
    }

    /// <summary>At most 49 characters, none of which is a blank or a colon.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Message:x}.{Id:N}");
}
