using System.Security.Cryptography;
using Mesh.Identity;

namespace Mesh.Tests.Support;

/// <summary>A secret in a form that fits everywhere. Tests look for it where it must not appear.</summary>
/// <param name="Text">The whole text.</param>
/// <param name="Secret">The part that must not appear.</param>
internal sealed record PlantedSecret(string Text, string Secret)
{
    public static string[] Kinds { get; } = ["the caller's token", "a token", "a JWT", "a private key"];

    /// <summary>Creates a secret of a kind.</summary>
    /// <param name="kind">One of <see cref="Kinds"/>.</param>
    /// <param name="known">The token that the caller uses.</param>
    public static PlantedSecret Of(string kind, string known)
    {
        var token = AccessToken.New();
        var secret = RandomNumberGenerator.GetString("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789", 64);
        return kind switch
        {
            "the caller's token" => new(known, known),
            "a token" => new(token, token),
            "a JWT" => new($"eyJhbGciOiJFUzI1NiJ9.eyJzdWIiOiJhIn0.{secret}", secret),
            _ => new($"-----BEGIN%20PRIVATE%20KEY-----{secret}%0A-----END%20PRIVATE%20KEY-----", secret),
        };
    }
}
