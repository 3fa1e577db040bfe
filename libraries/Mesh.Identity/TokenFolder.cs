using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace Mesh.Identity;

/// <summary>
/// Represents a directory of access tokens. Each token is in a file that only its owner can read, next to a file with the settings that
/// nodes need.
/// </summary>
/// <param name="Directory">The path of the directory.</param>
public sealed partial record TokenFolder(string Directory)
{
    /// <summary>Returns the path of the file that contains a caller's token.</summary>
    public string TokenFile(string name) => Path.Combine(Directory, $"{name}.token");

    /// <summary>Returns the path of the HOCON file that contains a caller's token hashes and scopes.</summary>
    public string SettingsFile(string name) => Path.Combine(Directory, $"{name}.conf");

    /// <summary>Creates a token. The caller's previous token stays valid until you call <see cref="Finish"/>.</summary>
    /// <param name="name">The name of the caller. See <see cref="NameRules.IsCaller"/>.</param>
    /// <param name="scopes">The token's permissions. An empty array keeps the permissions of the previous token.</param>
    /// <returns>True if a previous token is still valid.</returns>
    /// <exception cref="InvalidOperationException">
    /// The caller already has two tokens, or no scopes are given and there is no previous token.
    /// </exception>
    public bool Make(string name, ImmutableArray<AccessScope> scopes)
    {
        System.IO.Directory.CreateDirectory(Directory);
        var (former, formerScopes) = File.Exists(SettingsFile(name)) ? Read(name) : ([], []);
        if (former.Length > 1)
        {
            throw new InvalidOperationException(
                $"{SettingsFile(name)} already contains two tokens. When every node and user has the newer token, run: "
                + $"pbm token {name} --finish -d {Directory}");
        }

        if (scopes.IsEmpty && formerScopes.IsEmpty)
        {
            throw new InvalidOperationException($"{name} has no scopes. Use --scope to give at least one of {AccessScope.Choices}");
        }

        var token = AccessToken.New();
        WriteSettings(
            name, [AccessToken.HashOf(token), .. former], scopes.IsEmpty ? formerScopes : [.. scopes.Select(scope => scope.ToString())]);
        AtomicFile.Write(TokenFile(name), token + "\n", secret: true);
        return former.Length > 0;
    }

    /// <summary>Finishes a token rotation, so that only the newest token is valid.</summary>
    /// <exception cref="InvalidOperationException">The caller has no token.</exception>
    public void Finish(string name)
    {
        if (!File.Exists(SettingsFile(name)))
        {
            throw new InvalidOperationException(
                $"{SettingsFile(name)} does not exist. To create a token, run: pbm token {name} --scope SCOPE -d {Directory}");
        }

        var (hashes, scopes) = Read(name);
        WriteSettings(name, hashes[..1], scopes);
    }

    private void WriteSettings(string name, ImmutableArray<string> hashes, ImmutableArray<string> scopes) => AtomicFile.Write(
        SettingsFile(name),
        $$"""
        # Created by pbm token. Pass this file to nodes with --config. Nodes reload it on SIGHUP.
        mesh.access.tokens.{{(name.Contains('.') ? $"\"{name}\"" : name)}} {
          hashes = [{{Quoted(hashes)}}]
          scopes = [{{Quoted(scopes)}}]
        }

        """,
        secret: false);

    private (ImmutableArray<string> Hashes, ImmutableArray<string> Scopes) Read(string name)
    {
        var text = File.ReadAllText(SettingsFile(name));
        ImmutableArray<string> hashes =
            [.. Listed(text, "hashes").Where(hash => hash.Length == AccessToken.HashChars && hash.All(char.IsAsciiHexDigit))];
        ImmutableArray<string> scopes = [.. Listed(text, "scopes").Where(scope => AccessScope.Parse(scope) is not null)];
        return hashes.IsEmpty || scopes.IsEmpty
            ? throw new InvalidOperationException(
                $"{SettingsFile(name)} does not contain hashes and scopes in the format of pbm token. Move the file away to start again.")
            : (hashes, scopes);
    }

    private static IEnumerable<string> Listed(string text, string key) => Lists().Matches(text)
        .Where(list => list.Groups["key"].Value == key)
        .SelectMany(list => list.Groups["values"].Value.Split(','))
        .Select(value => value.Trim().Trim('"'));

    private static string Quoted(ImmutableArray<string> values) => string.Join(", ", values.Select(value => $"\"{value}\""));

    [GeneratedRegex(@"^\s*(?<key>hashes|scopes)\s*=\s*\[(?<values>[^\]]*)\]", RegexOptions.Multiline | RegexOptions.CultureInvariant)]
    private static partial Regex Lists();
}
