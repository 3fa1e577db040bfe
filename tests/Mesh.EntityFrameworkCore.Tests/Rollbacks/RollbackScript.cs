using Mesh.Configuration;
using Mesh.EntityFrameworkCore.Tests.Outbox;
using Mesh.EntityFrameworkCore.Tests.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Mesh.EntityFrameworkCore.Tests.Rollbacks;

/// <summary>A random sequence of steps on one context. Its messages go to a service that no node offers, so they stay stored.</summary>
internal sealed class RollbackScript
{
    /// <summary>The code of a row that exists already.</summary>
    public const string TakenCode = "taken-by-rollback-scripts";

    private readonly List<Step> _steps = [];
    private readonly Random _random;
    private readonly bool _clearsAfterRollbacks;

    public RollbackScript(int seed, bool isInKey, OnRollback rule)
    {
        (_random, Model) = (new(seed), new(rule, isInKey));
        _clearsAfterRollbacks = seed % 2 == 0; // as the manual says; most other scripts are refused
        for (var count = _random.Next(5, 16); count > 0; count--)
        {
            AddRandomSteps(isInKey);
        }

        ChangeRows(onlyInvalid: true);
        if (Model.Depth > 0)
        {
            EndTransaction();
        }

        if (!isInKey || _random.Next(2) == 0)
        {
            Save(Operation.Save);
        }
    }

    public RollbackModel Model { get; }

    /// <summary>The number of steps that the latest run has completed.</summary>
    public int CompletedSteps { get; private set; }

    private int NextId => _steps.Count + 1;

    public override string ToString() => string.Join(' ', _steps);

    public async Task RunAsync(StockDb db, string key, Run? run)
    {
        var rows = new Dictionary<int, Line>();
        IDbContextTransaction transaction = null!;
        CompletedSteps = 0;
        foreach (var (operation, id, version) in _steps)
        {
            var code = version == RollbackModel.Invalid ? TakenCode : $"{key}/row{id}v{version}";
            await (operation switch
            {
                Operation.AddRow or Operation.AddInvalidRow => Do(() => db.Add(rows[id] = new() { Key = key, Code = code })),
                Operation.ChangeRow => Do(() => db.Entry(rows[id]).Property(line => line.Code).CurrentValue = code),
                Operation.Send => Do(() => Send(db.Messages(), id)),
                Operation.SendFromKey => Do(() => Send(run!.Messages, id)),
                Operation.ChangeState => Do(() => run!.State.Value = new() { Count = run.State.Value.Count + 1 }),
                Operation.Save or Operation.SaveWithoutAccepting when version == 1 => SaveInvalidAsync(),
                Operation.Save or Operation.SaveWithoutAccepting => db.SaveChangesAsync(operation == Operation.Save),
                Operation.Clear => Do(db.ChangeTracker.Clear),
                Operation.Begin => BeginAsync(),
                Operation.Commit => transaction.CommitAsync(),
                Operation.Rollback => transaction.RollbackAsync(),
                Operation.Dispose => transaction.DisposeAsync().AsTask(),
                Operation.CreateSavepoint => transaction.CreateSavepointAsync($"s{id}"),
                Operation.RollbackToSavepoint => transaction.RollbackToSavepointAsync($"s{id}"),
                _ => transaction.ReleaseSavepointAsync($"s{id}"),
            });
            CompletedSteps++;
        }

        async Task SaveInvalidAsync()
        {
            try
            {
                await db.SaveChangesAsync();
            }
            catch (DbUpdateException)
            {
                return;
            }

            Assert.Fail("An invalid row was saved.");
        }

        async Task BeginAsync() => transaction = await db.Database.BeginTransactionAsync();

        void Send(IMessages messages, int id) => messages.To<IMisspelled>($"{key}/message{id}").Send(receiver => receiver.Add("x"));

        static Task Do(Action action)
        {
            action();
            return Task.CompletedTask;
        }
    }

    private void AddRandomSteps(bool isInKey)
    {
        switch (_random.Next(20))
        {
            case < 3:
                Add(Operation.AddRow, NextId);
                break;
            case < 6:
                Add(Operation.Send, NextId);
                break;
            case < 8 when isInKey:
                Add(Operation.SendFromKey, NextId);
                Add(Operation.ChangeState);
                break;
            case < 10:
                Save(Operation.Save);
                break;
            case 10:
                Add(Operation.AddInvalidRow, NextId, RollbackModel.Invalid);
                Save(Operation.Save);
                break;
            case 11:
                ChangeRows(onlyInvalid: false);
                break;
            case 12:
                Add(Operation.Clear);
                break;
            case < 16 when Model.Depth == 0:
                AddAttempts(isInKey);
                break;
            case < 15 when Model.Depth > 0:
                Add(Operation.CreateSavepoint, Model.Depth);
                break;
            case < 19 when Model.Depth > 1:
                Add(_random.Next(4) == 0 ? Operation.ReleaseSavepoint : Operation.RollbackToSavepoint, _random.Next(1, Model.Depth));
                break;
            case < 18 when Model.Depth > 0:
                Add(Operation.CreateSavepoint, Model.Depth);
                break;
            case var _ when Model.Depth == 0:
                Add(Operation.Begin);
                break;
            default:
                EndTransaction();
                break;
        }
    }

    /// <summary>A transaction whose commit fails, and possibly its retry. One message is sent once, and one in each attempt.</summary>
    private void AddAttempts(bool isInKey)
    {
        Add(Operation.Begin);
        if (isInKey && _random.Next(4) == 0)
        {
            Add(Operation.ChangeState);
        }

        Add(Operation.AddRow, NextId);
        Add(Operation.Send, NextId);
        var repeated = NextId;
        Add(Operation.Send, repeated);
        Save(Operation.SaveWithoutAccepting);
        Add(Operation.Dispose);
        if (_random.Next(2) == 0)
        {
            Add(Operation.Begin);
            Add(Operation.Send, repeated);
            Save(Operation.Save);
        }
    }

    private void ChangeRows(bool onlyInvalid)
    {
        foreach (var row in Model.UnsavedRows.Where(row => !onlyInvalid || row.Value == RollbackModel.Invalid).ToList())
        {
            Add(Operation.ChangeRow, row.Key, NextId);
        }
    }

    private void EndTransaction()
    {
        var ending = _random.GetItems([Operation.Commit, Operation.Commit, Operation.Rollback, Operation.Dispose], 1)[0];
        if (ending == Operation.Commit)
        {
            Save(Operation.Save);
        }

        Add(ending);
    }

    private void Save(Operation save) => Add(save, version: Model.UnsavedRows.Values.Contains(RollbackModel.Invalid) ? 1 : 0);

    private void Add(Operation operation, int id = 0, int version = 0)
    {
        if (operation == Operation.Send && Model.HasFailedMessages)
        {
            return;
        }

        _steps.Add(new(operation, id, version));
        Model.Apply(_steps[^1]);
        if (_clearsAfterRollbacks && operation is Operation.Rollback or Operation.Dispose or Operation.RollbackToSavepoint)
        {
            Add(Operation.Clear);
        }
    }
}
