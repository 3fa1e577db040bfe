using System.Diagnostics.CodeAnalysis;

namespace Mesh.Storage.Sqlite;

/// <summary>
/// Lets the processes of one machine share a directory's database, and keeps all others out. Held for as long as this process lives,
/// however it ends.
/// </summary>
/// <remarks>
/// SQLite coordinates processes by memory that they share, which two machines can't, even if both see the same files. So the lock file
/// names the machine. A process that finds the file unused writes it; each process that uses the directory blocks writes to it.
/// </remarks>
internal sealed class DirectoryLock : IDisposable
{
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(1); // for a process that is writing the file, which takes a moment

    private const int MaxTries = 100;

    private const string LockName = "state.lock";

    private readonly FileStream _lock;

    private DirectoryLock(FileStream file, string id) => (_lock, Id) = (file, id);

    /// <summary>Known only to processes that use the directory at the same time; it changes whenever the directory was unused.</summary>
    public string Id { get; }

    /// <summary>Takes a shared lock on a directory, which is created if it is missing.</summary>
    /// <exception cref="StoreRefusedException">It can't be written, or those who use it don't share it with this process.</exception>
    public static DirectoryLock Take(string directory)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                OwnerOnly.CreateDirectory(directory);
                return TakeExisting(directory);
            }
            catch (DirectoryNotFoundException) when (tries < MaxTries)
            {
                // Another process has just checked whether it can make the directory, and removed it.
            }
            catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
            {
                var why = FileRights.FaultOf(directory, Path.Combine(directory, LockName))
                    ?? $"{fault.Message} Set mesh.state.directory to another directory.";
                throw new StoreRefusedException($"Cannot use the directory {directory} for stored state: {why}", fault);
            }
        }
    }

    /// <summary>Whether a process has the directory's database open.</summary>
    public static bool IsUsed(string directory)
    {
        var file = Path.Combine(directory, LockName);
        return File.Exists(file) && !TryWrite(file);
    }

    /// <inheritdoc/>
    public void Dispose() => _lock.Dispose();

    private static DirectoryLock TakeExisting(string directory)
    {
        var file = Path.Combine(directory, LockName);
        DirectoryLock? taken = null;
        string? obstacle = null;
        if (!SpinWait.SpinUntil(() => TryTake(file, out taken, out obstacle), LockTimeout))
        {
            throw new StoreRefusedException(obstacle ?? $"{file} is locked exclusively by another process. Stop that process first.");
        }

        return taken!;
    }

    private static bool TryTake(string file, [NotNullWhen(true)] out DirectoryLock? taken, out string? obstacle)
    {
        (taken, obstacle) = (null, null);
        TryWrite(file);
        FileStream shared;
        try
        {
            shared = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.Read);
        }
        catch (IOException) when (File.Exists(file))
        {
            return false; // another process is writing it, or holds it exclusively
        }

        using var reader = new StreamReader(shared, leaveOpen: true);
        if (reader.ReadToEnd().Split('\n') is not [var machine, var name, var id])
        {
            obstacle = $"Failed to write {file}. Check whether the disk is full.";
        }
        else if (machine != Machine.Id)
        {
            obstacle =
                $"{file} is in use on the machine {name}. Machines cannot share an SQLite file. Use PostgreSQL on all nodes: set "
                + $"{StoreSettings.Postgres}.";
        }
        else
        {
            taken = new DirectoryLock(shared, id);
            return true;
        }

        shared.Dispose();
        return false;
    }

    /// <summary>Gives the directory an id and this machine's name; false if it is in use.</summary>
    private static bool TryWrite(string file)
    {
        try
        {
            using var writer = new StreamWriter(OwnerOnly.Open(file, FileShare.None));
            writer.BaseStream.SetLength(0);
            writer.Write($"{Machine.Id}\n{Environment.MachineName}\n{Guid.NewGuid():N}");
            return true;
        }
        catch (IOException) when (File.Exists(file))
        {
            return false;
        }
    }
}
