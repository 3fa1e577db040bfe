using System.Net;
using Mesh.Identity;

namespace Mesh.Pbm.Tokens;

/// <summary>The source of the user's token. It is read for each connection, because the token may be replaced meanwhile.</summary>
internal sealed class TokenSource
{
    private const UnixFileMode TooMuch = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.GroupWrite;

    private readonly string? _file;
    private readonly string? _value;

    private TokenSource(string? file, string? value) => (_file, _value) = (file, value);

    /// <summary>No token.</summary>
    public static TokenSource None { get; } = new(null, null);

    /// <summary>Chooses the source.</summary>
    /// <param name="file">The file from the command line; null for none.</param>
    /// <param name="environment">Returns a variable's value, or null when it is unset.</param>
    public static TokenSource Of(string? file, Func<string, string?> environment)
    {
        file ??= environment("PBM_TOKEN_FILE");
        return !string.IsNullOrEmpty(file) ? new(file, null)
            : environment("PBM_TOKEN")?.Trim() is { Length: > 0 } value ? new(null, value)
            : None;
    }

    /// <summary>Reads the token; null when there is none.</summary>
    /// <exception cref="PbmException">The file can't be read, contains no token, or is open to others.</exception>
    public string? Read()
    {
        if (_file is null)
        {
            return Checked(_value, "PBM_TOKEN");
        }

        try
        {
            if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(_file) & TooMuch) != 0)
            {
                throw new PbmException(
                    ExitCode.Usage,
                    $"The token in {_file} was not used, because other users can read or write the file. "
                    + $"Run chmod 600 {_file}, and treat the token as compromised.");
            }

            return Checked(File.ReadAllText(_file).Trim(), _file);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            throw new PbmException(ExitCode.Usage, $"Cannot read the token file {_file}: {fault.Message}");
        }
    }

    /// <summary>Whether a token may be sent to this endpoint: it must be on this machine, or the connection encrypted.</summary>
    public static bool MayGoTo(EndPoint? node, bool underTls) =>
        underTls || (node is IPEndPoint { Address: var address } && IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address));

    private static string? Checked(string? token, string place) =>
        token is null || (token.Length is > 0 and <= AccessToken.MaxChars && token.All(letter => letter is > ' ' and <= '~'))
            ? token
            : throw new PbmException(
                ExitCode.Usage,
                $"{place} does not contain a valid token. A token is one line of 1 to {AccessToken.MaxChars} visible ASCII characters, "
                + "as `pbm token` writes it.");
}
