using System.Text.Json;
using System.Text.Json.Nodes;
using Mesh.Capabilities;
using Mesh.Configuration;
using Mesh.Telemetry;

namespace Mesh.Persistence;

/// <summary>
/// The rule of <c>on-rollback = unspecified</c>, which applications without a level of defaults have. It restores the state, warns of
/// that, and guesses from the values whether the method also undoes its changes by hand.
/// </summary>
internal sealed class GuessingRollbackRule() : RollbackRule(OnRollback.Unspecified)
{
    public override IRestoredStateCheck CreateCheck() => new UndoneTwiceCheck();

    public override void OnChangesUndone(NodeContext node, string service) => node.ThrottledLog.Of(service).KeyChangesRolledBack(service);

    private sealed class UndoneTwiceCheck : IRestoredStateCheck
    {
        private readonly List<byte[]> _undone = [];

        public void OnUndone(byte[] undone) => _undone.Add(undone);

        public string? FindRefusal(byte[] restored, Func<byte[]> writeCurrent)
        {
            if (_undone.Count == 0)
            {
                return null;
            }

            var (before, current) = (JsonNode.Parse(restored), JsonNode.Parse(writeCurrent()));
            var isUndoneTwice = _undone.Exists(undone => IsNumberChangedAgain(JsonNode.Parse(undone), before, current));
            _undone.Clear();
            return isUndoneTwice
                ? "Cannot store the state, because the method has changed a number or a list that a rollback had just restored. That "
                    + "can undo a change twice. Remove code that undoes changes after a rollback, and set on-rollback = restore-state for the "
                    + "service. If the method undoes its own changes, set on-rollback = keep-state instead."
                : null;
        }

        private static bool IsNumberChangedAgain(JsonNode? undone, JsonNode? restored, JsonNode? current) => undone switch
        {
            JsonObject members => members.Any(
                member => IsNumberChangedAgain(member.Value, (restored as JsonObject)?[member.Key], (current as JsonObject)?[member.Key])),

            // The length of a list counts only if it moves in the opposite direction, because adding after an undone addition is common.
            JsonArray items when restored is JsonArray before && current is JsonArray after => items.Count == before.Count
                ? after.Count == before.Count
                    && items.Index().Any(item => IsNumberChangedAgain(item.Item, before[item.Index], after[item.Index]))
                : Math.Sign(items.Count - before.Count) == Math.Sign(before.Count - after.Count),
            JsonValue value => value.GetValueKind() == JsonValueKind.Number
                && !JsonNode.DeepEquals(undone, restored) && !JsonNode.DeepEquals(current, restored),
            _ => false,
        };
    }
}
