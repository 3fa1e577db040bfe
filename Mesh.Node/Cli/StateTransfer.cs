using System.Globalization;
using System.Text;
using Mesh.Administration;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Node.Cli;

/// <summary>Which way state goes, and the file.</summary>
/// <param name="IsImport">Whether from the file into the store.</param>
/// <param name="File">The file: see <see cref="StateLine"/>.</param>
internal sealed record StateTransferArguments(bool IsImport, string File);

/// <summary>Copies all that the configured store holds to a file, or from one into an empty store, while no node runs.</summary>
internal sealed class StateTransfer(StateOptions store, CommandEnvironment around)
{
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(15);
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true); // also after a BOM

    private DatabaseId? _database; // once it is open

    private string Name => $"{store.Provider?.DisplayName}{(_database is null ? "" : $" ({_database.Name})")}";

    /// <summary>Returns 0; or prints why nothing was done, and returns 1.</summary>
    public async Task<int> RunAsync(StateTransferArguments arguments)
    {
        try
        {
            var counts = arguments.IsImport
                ? await ImportAsync(arguments.File).ConfigureAwait(false)
                : await ExportAsync(arguments.File).ConfigureAwait(false);
            await around.Out.WriteLineAsync(string.Create(
                CultureInfo.InvariantCulture,
                $"Copied {counts} from {(arguments.IsImport ? arguments.File : Name)} to "
                + $"{(arguments.IsImport ? Name : arguments.File)}"))
                .ConfigureAwait(false);
            return 0;
        }
        catch (DecoderFallbackException fault)
        {
            await around.Error.WriteLineAsync(
                $"Nothing was imported: {arguments.File} contains the invalid byte {Convert.ToHexString(fault.BytesUnknown ?? [])}. "
                + "Save the file as UTF-8.")
                .ConfigureAwait(false);
            return 1;
        }
        catch (DatabaseException exception) when (arguments.IsImport && exception.Fault == DatabaseFault.InDoubt)
        {
            await around.Error.WriteLineAsync(
                $"The store did not confirm the import: {exception.Message}. The store has either all keys or none. "
                + "Run the import again: it is refused if the keys are there.").ConfigureAwait(false);
            return 1;
        }
        catch (Exception fault) when (fault is StoreRefusedException or StoreUnavailableException or DatabaseException
            or FormatException or IOException or UnauthorizedAccessException)
        {
            await around.Error.WriteLineAsync($"Nothing was {(arguments.IsImport ? "imported" : "exported")}: {fault.Message}")
                .ConfigureAwait(false);
            return 1;
        }
    }

    private async Task<ItemCounts> ExportAsync(string file)
    {
        var counts = default(ItemCounts);
        await UseAsync(mustExist: true, async archive =>
        {
            var output = new StreamWriter(Create(file));
            try
            {
                await using (output.ConfigureAwait(false))
                {
                    await foreach (var item in PortableLinks.ExportAsync(archive, null, null, long.MaxValue, includesEntries: true, default).ConfigureAwait(false))
                    {
                        counts = counts.Add(item);
                        await output.WriteLineAsync(StateLine.Of(item)).ConfigureAwait(false);
                    }

                    await output.WriteLineAsync(StateLine.End(counts)).ConfigureAwait(false);
                }
            }
            catch
            {
                File.Delete(file);
                throw;
            }
        }).ConfigureAwait(false);
        return counts;
    }

    private async Task<ItemCounts> ImportAsync(string file)
    {
        await using var content = await OpenAsync(file).ConfigureAwait(false);
        using (var lines = new StreamReader(content, StrictUtf8, leaveOpen: true))
        {
            var check = new StateReader(lines);
            foreach (var _ in check.Read())
            {
                // All of it is read first, so that a fault at its end is found before the store waits for it.
            }

            if (check.Incomplete is { } fault)
            {
                throw new FormatException($"{file} is incomplete: {fault}.");
            }
        }

        content.Position = 0;
        using var text = new StreamReader(content, StrictUtf8);
        var reader = new StateReader(text);
        await ThrowIfUpgradeIsPendingAsync().ConfigureAwait(false);
        await UseAsync(mustExist: false, archive => archive.ImportAsync(reader.Read(), ImportMode.IntoEmpty)).ConfigureAwait(false);
        return reader.Counts;
    }

    /// <summary>Opens the store without a change, because an import that is refused must not have upgraded the store.</summary>
    /// <exception cref="UpgradePendingException">The store belongs to Mesh 1.x.</exception>
    private async Task ThrowIfUpgradeIsPendingAsync()
    {
        try
        {
            await UseAsync(mustExist: true, _ => Task.CompletedTask).ConfigureAwait(false);
        }
        catch (StoreRefusedException)
        {
            // The import creates missing tables, and meets any other refusal again.
        }
    }

    private async Task UseAsync(bool mustExist, Func<IStateArchive, Task> use)
    {
        if (store.Provider is not { } provider)
        {
            throw new StoreRefusedException("no store is configured in mesh.state.");
        }

        if (provider.IsInUse)
        {
            throw new StoreRefusedException($"nodes are using {provider.DisplayName}. Stop the nodes first, or changes would be lost.");
        }

        using var timeout = new CancellationTokenSource(JoinTimeout);
        var shared = await SharedStore.JoinAsync(provider, mustExist, decorator: null, TimeProvider.System, timeout.Token)
            .ConfigureAwait(false);
        try
        {
            _database = shared.Store.Id;
            await use(shared.Store.Archive).ConfigureAwait(false);
        }
        finally
        {
            await shared.LeaveAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Opens a file that can be read twice: a pipe is copied first.</summary>
    private static async Task<FileStream> OpenAsync(string file)
    {
        var source = File.OpenRead(file);
        if (source.CanSeek)
        {
            return source;
        }

        await using (source.ConfigureAwait(false))
        {
            var copy = new FileStream(Path.GetTempFileName(), new FileStreamOptions { Access = FileAccess.ReadWrite, Options = FileOptions.DeleteOnClose });
            try
            {
                if (!OperatingSystem.IsWindows())
                {
                    File.Delete(copy.Name); // only Windows deletes it when the process is killed
                }

                await source.CopyToAsync(copy).ConfigureAwait(false);
                copy.Position = 0;
                return copy;
            }
            catch
            {
                await copy.DisposeAsync().ConfigureAwait(false);
                throw;
            }
        }
    }

    /// <summary>Creates a file that only its owner can read: it has the data of the services' users.</summary>
    private static FileStream Create(string file)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new(file, options);
    }
}
