using System.Security.Cryptography;
using Mesh.Contracts;

namespace Mesh.Keys;

/// <summary>
/// The results of the authentication schemes that policies name, as a value of the request context. A policy with schemes is evaluated
/// against these users, because a request can authenticate a different user with each scheme.
/// </summary>
/// <remarks>A wire format and a stored format. The value does not identify the caller, so nodes that do not know it pass it on.</remarks>
/// <param name="UserHash">Ties the results to the call's <see cref="MeshUser"/>, so that they end when code replaces it.</param>
/// <param name="Users">One entry for each scheme that has authenticated the request.</param>
internal sealed record SchemeUsers(string UserHash, IReadOnlyList<SchemeUser> Users)
{
    /// <summary>The name of the value in a request context.</summary>
    public const string ContextName = "mesh-schemes";

    /// <summary>Returns the <see cref="UserHash"/> for the user of the current call.</summary>
    public static string HashCurrentUser() => AmbientContext.Current?.Find(MeshUser.ContextName) is { } user
        ? Convert.ToHexStringLower(SHA256.HashData(user.Json).AsSpan(0, 16))
        : "";
}

/// <summary>The user that one scheme has authenticated.</summary>
/// <param name="Scheme">The name of the scheme.</param>
/// <param name="User">The user; null if it is the call's <see cref="MeshUser"/>.</param>
internal sealed record SchemeUser(string Scheme, MeshUser? User);
